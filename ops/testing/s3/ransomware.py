"""A store in a bucket with Object Lock, whose credentials someone uses to destroy the backups."""

import datetime
import itertools
import random
import zlib

from ..harness.processes import Process, check
from .bucket import ACCESS_KEY, REGION, SECRET_KEY, Bucket
from .cluster import Cluster

CREDENTIALS = {"AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY}
NEEDED = ("/packs/", "/backups/", "/store.json", "/_store-")
SHORT_LOCK = (b"<Retention><Mode>GOVERNANCE</Mode>"
              b"<RetainUntilDate>%s</RetainUntilDate></Retention>")


class LockedStore:
    """A new bucket with a full and an incremental backup. Bucket, store and volume share a name."""

    def __init__(self, cluster: Cluster, port: int, name: str) -> None:
        self._cluster, self._name = cluster, name
        self.bucket, self.kit = Bucket(port, name), cluster.scratch / f"{name}-kit.txt"
        check(self.bucket.create_with_lock(), "cannot create the bucket")
        self.bucket.set_default_retention(1)
        cluster.create(name, 2)
        added = cluster.ashlar(
            "store", "add", name, f"s3://{name}/nightly", "--save-kit", self.kit,
            "--region", REGION, "--endpoint", f"http://127.0.0.1:{port}",
            env=CREDENTIALS).succeeds()
        check("COMPLIANCE mode, for 1 day" in added, f"the protection is not shown: {added}")
        self.run("backup", "create", name).succeeds()

        # A longer period has the same effect as a later backup.
        self.bucket.set_default_retention(9)
        cluster.request(name, "write -P 7 0 4k")
        self.content = cluster.read(name)
        self.run("backup", "create", name).succeeds()
        self.time = (max(version.modified for version in self.bucket.versions())
                     + datetime.timedelta(milliseconds=1)).isoformat().replace("+00:00", "Z")

    def run(self, *words: object) -> Process:
        return self._cluster.ashlar(*words, "--kit", self.kit)

    def check_locks(self, days: int) -> None:
        """All that a backup needs is locked from the newest backup on, and nothing else is."""
        versions = self.bucket.versions()
        made = max(version.modified for version in versions if "/backups/" in version.key)
        for version in versions:
            until = self.bucket.locked_until(version)
            if any(part in version.key for part in NEEDED):
                check(until >= made + datetime.timedelta(days), f"{version} is locked to {until}")
            elif "/lock" in version.key:
                check(until <= version.modified + datetime.timedelta(days, seconds=60),
                      f"{version} was extended to {until}")

    def destroy(self) -> None:
        """Tries to erase every version, and then deletes or overwrites every object."""
        bucket, bypass = self.bucket, {"x-amz-bypass-governance-retention": "true"}
        soon = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=1)
        contents = {key: bucket.request("GET", key) for key in bucket.keys("")}
        for version in bucket.versions():
            bucket.attempt("PUT", version.key, "retention=&" + version.query,
                           SHORT_LOCK % soon.strftime("%Y-%m-%dT%H:%M:%SZ").encode(), bypass)
            status, _ = bucket.attempt("DELETE", version.key, version.query, headers=bypass)
            check(status >= 400, f"{version} was erased")
        for marker in bucket.versions("DeleteMarker"):
            bucket.request("DELETE", marker.key, marker.query)
        keys = sorted(contents)
        for key, other, how in zip(keys, keys[1:] + keys[:1], itertools.cycle(range(4))):
            if how == 1:
                bucket.request("PUT", key, body=contents[other])
            elif how > 1:
                bucket.request("PUT", key, body=random.Random(key).randbytes(len(contents[key])))
            if how in (0, 3):
                bucket.request("DELETE", key)

    def run_with_revoked_kit(self, *words: object, env: dict[str, str]) -> Process:
        """Uses a valid kit whose secret key the server refuses."""
        fields = "".join(line for line in self.kit.read_text().splitlines(keepends=True)
                         if line.strip() and not line.startswith(("#", "checksum")))
        fields = fields.replace(SECRET_KEY, "revoked")
        revoked = self.kit.with_suffix(".revoked")
        revoked.write_text(f"{fields}checksum: {zlib.crc32(fields.encode()):08x}\n")
        revoked.chmod(0o600)
        return self._cluster.ashlar(*words, "--kit", revoked, env=env)

    def lose_the_cluster(self) -> None:
        self._cluster.ashlar("volume", "delete", self._name, "--purge", "--yes").succeeds()
        self.run("store", "remove", self._name).succeeds()

    def check_content(self, volume: str) -> None:
        check(self._cluster.read(volume) == self.content, f"the restored {volume} differs")
