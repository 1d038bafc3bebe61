"""The scenarios. Each uses its own backup store."""

import dataclasses
import re
import time
import zipfile
from collections.abc import Callable

from ..harness.processes import Process, check
from .bucket import ACCESS_KEY, NAME, REGION, SECRET_KEY, Bucket
from .cluster import FIRST_READ_MIB, MIB, Cluster
from .proxy import Fault, Proxy
from .ransomware import CREDENTIALS, LockedStore
from .servers import Garage, Minio

LARGE_MIB = 100  # three full packs and a part of one
PACK = 32 * MIB
RACING_REQUESTS = 6  # of the background copy, which may or may not precede the first read
DATA_PUT = r"^PUT .*/packs/.*-data-"
DATA_GET = r"^GET .*/packs/.*-data-"
ROOT_PUT = r"^PUT /[^/]+/[^/]+/[^/]+/backups/"
LOCK_PUT = r"^PUT .*/lock-"


@dataclasses.dataclass(frozen=True)
class Setup:
    cluster: Cluster
    minio: Minio
    garage: Garage
    large: bytes  # the content of the volume "large", which no scenario changes


def environment(endpoint: str) -> dict[str, str]:
    return {"AWS_ENDPOINT_URL": endpoint, "AWS_REGION": REGION,
            "AWS_ACCESS_KEY_ID": ACCESS_KEY, "AWS_SECRET_ACCESS_KEY": SECRET_KEY}


class Store:
    """A prefix of a bucket, which commands reach through a proxy."""

    def __init__(self, cluster: Cluster, bucket: Bucket, prefix: str) -> None:
        self._cluster, self._bucket, self._prefix = cluster, bucket, prefix
        self.proxy = Proxy(bucket.port)

    def backup(self, *words: object, bucket: str = NAME, **settings: str) -> Process:
        return self._cluster.ashlar("backup", *words, "--store", f"s3://{bucket}/{self._prefix}",
                                    env=environment(self.proxy.url) | settings)

    def keys(self, part: str) -> list[str]:
        return [key for key in self._bucket.keys(self._prefix + "/") if part in key]

    def data_sent(self) -> int:
        return sum(put.sent for put in self.proxy.matching(DATA_PUT))

    def check_restore(self, volume: str, expected: bytes) -> None:
        copy = f"{self._prefix}-restored"
        self.backup("restore", volume, "--to", copy, "--mirrors", 1).succeeds()
        check(self._cluster.read(copy) == expected, f"the restored {volume} differs")


def slow_downs_and_lost_replies(setup: Setup) -> None:
    store = Store(setup.cluster, setup.minio.bucket, "faults")
    store.proxy.inject(Fault.SLOW_DOWN, DATA_PUT + r"1\b", times=4)
    for pattern in (LOCK_PUT, r"^PUT .*/lock$", DATA_PUT, ROOT_PUT, r"^DELETE .*/lock-"):
        store.proxy.inject(Fault.LOSE_REPLY, pattern)
    store.proxy.inject(Fault.CUT_BODY, r"^GET .*list-type")
    printed = store.backup("create", "large").succeeds()
    check("SlowDown" in printed, f"no warning about the retries: {printed}")
    check(len(store.keys("/backups/")) == 1, f"not one backup: {store.keys('')}")
    check(not store.keys("/lock"), f"a lock remains: {store.keys('/lock')}")
    store.proxy.reset()

    store.proxy.inject(Fault.SLOW_DOWN, DATA_GET, times=3)
    store.proxy.inject(Fault.CUT_BODY, DATA_GET)
    store.proxy.inject(Fault.LOSE_REPLY, DATA_GET)
    store.check_restore("large", setup.large)
    gets = [get for get in store.proxy.matching("^GET ") if not get.fault]
    average = len(setup.large) / len(gets) / MIB
    data = [get.received for get in gets if re.search(DATA_GET, get.line)]
    print(f"  {average:.2f} MiB for each of {len(gets)} GETs, lists and maps included; "
          f"{sum(data) / len(data) / MIB:.2f} MiB for each of {len(data)} GETs of data")
    check(average >= 4, f"{average:.2f} MiB for each GET: {[get.line for get in gets]}")
    store.proxy.reset()


def outage_during_a_backup(setup: Setup) -> None:
    store = Store(setup.cluster, setup.minio.bucket, "outage")
    first_packs = store.proxy.inject(Fault.DROP, DATA_PUT, times=1000)
    create = store.backup("create", "large")
    create.runs_until("it sends a pack", lambda: first_packs.hits)
    outage = store.proxy.inject(Fault.DROP, "", times=1000)
    first_packs.times = 0
    outage.released.set()
    first_packs.released.set()
    create.runs_until("a request has failed four times",
                      lambda: any(outage.hits.count(line) >= 4 for line in outage.hits))
    store.proxy.reset()
    create.succeeds()
    store.backup("verify").succeeds()
    store.check_restore("large", setup.large)


def missing_and_truncated_pack(setup: Setup) -> None:
    bucket = setup.minio.bucket
    store = Store(setup.cluster, bucket, "damage")
    store.backup("create", "large").succeeds()
    missing, truncated = store.keys("-data-")[:2]
    bucket.request("DELETE", missing)
    bucket.request("PUT", truncated, body=bucket.request("GET", truncated)[:MIB])
    store.backup("verify").fails(*(key.rpartition("/")[2] for key in (missing, truncated)))
    store.proxy.reset()

    store.backup("create", "large").succeeds()
    check(PACK < store.data_sent() < 3 * PACK, f"sent {store.data_sent()} bytes for two packs")
    store.check_restore("large", setup.large)


def resume_after_a_kill(setup: Setup) -> None:
    store = Store(setup.cluster, setup.minio.bucket, "resume")
    last_packs = store.proxy.inject(Fault.DROP, DATA_PUT + r"[2-9]\b", times=1000)
    killed = store.backup("create", "large")
    killed.runs_until("a checkpoint is stored",
                      lambda: last_packs.hits and store.proxy.matching(r"^PUT .*/checkpoints/"))
    killed.kill()
    check(not store.keys("/backups/"), "the killed command has completed its backup")
    store.proxy.reset()

    # A new proxy: the first may still record a request of the killed command.
    store = Store(setup.cluster, setup.minio.bucket, "resume")
    store.backup("create", "large").succeeds()
    check(store.data_sent() < len(setup.large) - PACK + 2 * MIB,
          f"sent {store.data_sent()} of {len(setup.large)} bytes again")
    store.check_restore("large", setup.large)


def prune_and_create_together(setup: Setup) -> None:
    cluster, bucket = setup.cluster, setup.garage.bucket
    for _ in range(2):
        status, _ = bucket.attempt("PUT", "probe", body=b"x", headers={"if-none-match": "*"})
        check(status == 200, "this scenario needs a server that ignores If-None-Match")
    store = Store(cluster, bucket, "together")
    cluster.create("small", 8)
    store.backup("create", "small").succeeds()
    first_packs = store.keys("/packs/")
    content = cluster.overwrite("small", 8)

    # Pause a backup when its packs are stored, but no root object references them yet.
    root = store.proxy.inject(Fault.HOLD, ROOT_PUT, times=1000)
    create = store.backup("create", "small")
    create.runs_until("it writes its root", lambda: root.hits)
    store.backup("prune", "small", "--keep", 1).fails("another command")
    store.proxy.reset()
    create.succeeds()

    listing = store.proxy.inject(Fault.HOLD, r"^GET .*prefix=.*/packs/", times=1000)
    store.proxy.inject(Fault.LOSE_REPLY, r"^POST .*\?delete")
    prune = store.backup("prune", "small", "--keep", 1)
    prune.runs_until("it lists the packs", lambda: listing.hits)
    listing.times = 0  # a second command that is not locked out must not hang here
    store.backup("create", "small").fails("another command")
    listing.released.set()
    prune.succeeds()
    store.proxy.reset()
    check(not set(first_packs) & set(store.keys("")), f"old packs remain: {store.keys('')}")
    store.backup("verify").succeeds()
    store.check_restore("small", content)


def wrong_settings(setup: Setup) -> None:
    minio = Store(setup.cluster, setup.minio.bucket, "settings")
    garage = Store(setup.cluster, setup.garage.bucket, "settings")
    minio.backup("verify", bucket="mistyped").fails("bucket 'mistyped' does not exist")
    minio.backup("list", AWS_SECRET_ACCESS_KEY="wrong").fails("AWS_SECRET_ACCESS_KEY")
    garage.backup("list", AWS_REGION="us-west-2").fails("set AWS_REGION")
    setup.garage.set_quota("1MiB")
    try:
        garage.backup("create", "large", "-o", "json").fails("NO_SPACE")
    finally:
        setup.garage.set_quota("none")
    check(not garage.keys("/backups/"), "a full store has a backup")


def named_store(setup: Setup) -> None:
    """Follows protect/backup.md. The runner's own S3 settings are wrong, and must not matter."""
    cluster, ashlar = setup.cluster, setup.cluster.ashlar
    content = cluster.create("named", 2)
    credentials, kit = cluster.scratch / "s3.env", cluster.scratch / "kit.txt"
    add = ("store", "add", "main", f"s3://{NAME}/named", "--region", REGION, "--save-kit", kit,
           "--endpoint", f"http://127.0.0.1:{setup.minio.bucket.port}",
           "--credentials", credentials)
    credentials.write_text(f"AWS_ACCESS_KEY_ID={ACCESS_KEY}\nAWS_SECRET_ACCESS_KEY=wrong\n")
    ashlar(*add).fails("AWS_SECRET_ACCESS_KEY")
    check(not kit.exists(), "a store that does not work has a kit")
    credentials.write_text(credentials.read_text().replace("wrong", SECRET_KEY))
    wrong = {"AWS_ENDPOINT_URL": f"http://127.0.0.1:{setup.garage.bucket.port}",
             "AWS_ACCESS_KEY_ID": "other", "AWS_SECRET_ACCESS_KEY": "other"}
    ready = cluster.scratch / "runner.ready"
    with ashlar("runner", "--name", "r1", "--ready-file", ready, env=wrong) as runner:
        runner.runs_until("it is registered", ready.exists)
        ashlar(*add).succeeds()
        ashlar("backup", "schedule", "named", "--every", "1d",
               "--time-zone", "Asia/Tokyo").succeeds()
        ashlar("backup", "run", "named").succeeds()
        ashlar("store", "set", "main", "--endpoint", Proxy(setup.minio.bucket.port).url,
               "--save-kit", f"{kit}.2").succeeds()
        ashlar("backup", "drill", "named").succeeds()
    ashlar("support-bundle", cluster.scratch / "bundle.zip").succeeds()
    with zipfile.ZipFile(cluster.scratch / "bundle.zip") as bundle:
        bundled = "".join(bundle.read(name).decode() for name in bundle.namelist())
    check(f"s3://{NAME}/named" in bundled, "the support bundle lacks the store")
    check(SECRET_KEY not in bundled, "the support bundle has the store's secret key")
    ashlar("volume", "delete", "named", "--purge").succeeds()
    ashlar("store", "remove", "main", "--kit", kit).succeeds()
    ashlar("store", "add", "--kit", kit).succeeds()
    ashlar("backup", "restore-all").succeeds()
    check(cluster.read("named") == content, "the restored volume differs")
    check("Asia/Tokyo" in ashlar("backup", "schedules").succeeds(), "the time zone is lost")
    check("skipped named" in ashlar("backup", "restore-all").succeeds(), "it restores twice")


def locked_bucket(setup: Setup) -> None:
    """With the cluster's credentials, nobody can destroy its backups."""
    store = LockedStore(setup.cluster, setup.minio.bucket.port, "locked")
    store.check_locks(9)
    store.destroy()
    store.lose_the_cluster()
    store.run("backup", "restore", "locked", "--mirrors", 1).fails("ashlar store rewind")
    store.run("backup", "restore", "locked", "--mirrors", 1, "--as-of", store.time).succeeds()
    store.check_content("locked")


def rewound_bucket(setup: Setup) -> None:
    """After an attack that includes a valid backup of encrypted data, the store works again."""
    cluster, name = setup.cluster, "rewound"
    store = LockedStore(cluster, setup.minio.bucket.port, name)
    as_of = ("--as-of", store.time)
    cluster.overwrite(name, 2)
    store.run("backup", "create", name).succeeds()
    store.destroy()
    store.lose_the_cluster()
    store.run("backup", "verify").fails("ashlar store rewind")
    store.run_with_revoked_kit("backup", "verify", *as_of, env={}).fails("in the environment")
    store.run_with_revoked_kit("backup", "verify", *as_of, env=CREDENTIALS).succeeds()
    store.run("backup", "restore-all", "--prefix", name, *as_of).succeeds()
    store.check_content(name)
    cluster.ashlar("volume", "delete", name, "--purge", "--yes").succeeds()

    ready = cluster.scratch / "rewound.ready"
    with cluster.ashlar("runner", "--name", "r3", "--ready-file", ready) as runner:
        runner.runs_until("it is registered", ready.exists)
        store.run("backup", "restore", name, "--instant", "--to", "instant", *as_of).succeeds()
        store.check_content("instant")
        cluster.ashlar("volume", "delete", "instant", "--purge", "--yes").succeeds()

    store.run("store", "rewind", "--as-of", "2020-01-01T00:00:00Z").fails("nothing was changed")
    store.run_with_revoked_kit("store", "rewind", *as_of, env=CREDENTIALS).succeeds()
    check(" 0 objects" in store.run("store", "rewind", *as_of).succeeds(), "it copies twice")
    store.run("store", "add").succeeds()
    store.run("backup", "restore-all", "--prefix", name).succeeds()
    store.check_content(name)
    for _ in range(2):
        cluster.overwrite(name, 2)
        store.run("backup", "create", name).succeeds()
    before = store.bucket.keys("")
    store.run("backup", "prune", name, "--keep", 1).succeeds()
    check(any("-data-" in key for key in set(before) - set(store.bucket.keys(""))),
          "pruning has deleted no data")
    store.run("backup", "verify").succeeds()
    store.lose_the_cluster()


def first_read(setup: Setup) -> None:
    """Ten times the data does not delay an instant restore's first read."""
    cluster, ready = setup.cluster, setup.cluster.scratch / "first-read.ready"
    proxy = Proxy(setup.minio.bucket.port)
    with cluster.ashlar("runner", "--name", "r2", "--ready-file", ready,
                        env=environment(proxy.url)) as runner:
        runner.runs_until("it is registered", ready.exists)
        cluster.ashlar("settings", "--copy-budget", "1MiB").succeeds()
        small, large = (requests_until_read(cluster, proxy, mib)
                        for mib in (FIRST_READ_MIB, 10 * FIRST_READ_MIB))
        cluster.ashlar("settings", "--copy-budget", "0").succeeds()
    check(large <= small + RACING_REQUESTS, f"the requests have grown from {small} to {large}")


def requests_until_read(cluster: Cluster, proxy: Proxy, mib: int) -> int:
    volume, block = f"first-{mib}", f"-P 90 {mib * MIB * 3 // 4} 4k"
    store = ("--store", f"s3://{NAME}/{volume}")
    cluster.create_large(volume, mib)
    cluster.request(volume, f"write {block}")
    direct = environment(f"http://127.0.0.1:{proxy.upstream}")
    cluster.ashlar("backup", "create", volume, *store, env=direct).succeeds()
    cluster.ashlar("volume", "delete", volume, "--snapshots", "--purge", "--yes").succeeds()
    began = time.monotonic()
    cluster.ashlar("backup", "restore", volume, "--instant", "--mirrors", 1, *store,
                   env=environment(proxy.url)).succeeds()
    cluster.request(volume, f"read {block}")
    seconds, requests = time.monotonic() - began, proxy.matching(rf"{volume}\b")
    print(f"{mib} MiB: {len(requests)} requests, {sum(one.received for one in requests) >> 10} KiB"
          f" and {seconds:.1f} s until the first read", flush=True)
    cluster.ashlar("volume", "delete", volume, "--purge", "--yes").succeeds()
    return len(requests)


SCENARIOS: dict[str, Callable[[Setup], None]] = {
    scenario.__name__.replace("_", "-"): scenario
    for scenario in (slow_downs_and_lost_replies, outage_during_a_backup,
                     missing_and_truncated_pack, resume_after_a_kill,
                     prune_and_create_together, wrong_settings, named_store, locked_bucket,
                     rewound_bucket, first_read)}
