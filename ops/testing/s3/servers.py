"""MinIO and Garage, each with one empty bucket."""

import os
import pathlib

from ..harness.conda import Environment
from ..harness.processes import Process
from .bucket import ACCESS_KEY, NAME, REGION, SECRET_KEY, Bucket

PROGRAMS = Environment("s3-servers", "minio-server=2025.01.20.14.49.07", "garage=2.2.0")


class Minio:
    """A MinIO server. Its bucket is versioned, and has Object Lock with a default retention."""

    def __init__(self, scratch: pathlib.Path, logs: pathlib.Path) -> None:
        self.bucket = Bucket(9001)
        self.process = Process(
            [PROGRAMS.bin / "minio", "server", "--address", f"127.0.0.1:{self.bucket.port}",
             scratch / "minio"], logs / "minio.log",
            {"PATH": os.environ["PATH"], "HOME": str(scratch), "MINIO_ROOT_USER": ACCESS_KEY,
             "MINIO_ROOT_PASSWORD": SECRET_KEY, "MINIO_SITE_REGION": REGION,
             "MINIO_UPDATE": "off", "MINIO_BROWSER": "off"})

    def create_bucket(self) -> None:
        self.process.runs_until("the bucket exists", self.bucket.create_with_lock)
        self.bucket.set_default_retention(1)


class Garage:
    """A Garage server, which ignores If-None-Match on a PUT."""

    def __init__(self, scratch: pathlib.Path, logs: pathlib.Path) -> None:
        self.bucket = Bucket(9002)
        self._log = logs / "garage-command.log"
        config = scratch / "garage.toml"
        config.write_text(f"""
            metadata_dir = "{scratch}/garage/meta"
            data_dir = "{scratch}/garage/data"
            db_engine = "sqlite"
            replication_factor = 1
            rpc_bind_addr = "127.0.0.1:9003"
            rpc_public_addr = "127.0.0.1:9003"
            rpc_secret = "{SECRET_KEY}"
            [s3_api]
            s3_region = "{REGION}"
            api_bind_addr = "127.0.0.1:{self.bucket.port}"
            """)
        self._env = {"PATH": os.environ["PATH"], "GARAGE_CONFIG_FILE": str(config)}
        self.process = Process([PROGRAMS.bin / "garage", "server"], logs / "garage.log", self._env)

    def _command(self, *words: str) -> Process:
        return Process([PROGRAMS.bin / "garage", *words], self._log,
                       {**self._env, "RUST_LOG": "off"})

    def create_bucket(self) -> None:
        self.process.runs_until("it answers", lambda: self._command("status").exit_code() == 0)
        node = self._command("node", "id", "-q").succeeds().partition("@")[0]
        for line in (f"layout assign --zone z --capacity 1G {node}", "layout apply --version 1",
                     f"key import --yes {ACCESS_KEY} {SECRET_KEY}", f"bucket create {NAME}",
                     f"bucket allow --read --write {NAME} --key {ACCESS_KEY}"):
            self._command(*line.split()).succeeds()
        self.process.runs_until("it serves", lambda: self.bucket.attempt("GET")[0] == 200)

    def set_quota(self, size: str) -> None:
        self._command("bucket", "set-quotas", NAME, "--max-size", size).succeeds()
