"""Runs one metadata peer, one server, and ashlar commands."""

import itertools
import os
import pathlib
import random

from ..harness import LAUNCHER
from ..harness.processes import Process

METADATA = "127.0.0.1:10601"
NBD = "nbd://127.0.0.1:10809"
MIB = 1 << 20


class Cluster:
    def __init__(self, scratch: pathlib.Path, logs: pathlib.Path) -> None:
        self.scratch, self._logs = scratch, logs
        self._numbers = itertools.count(1)
        self._random = random.Random(1)
        self._env = {name: value for name, value in os.environ.items()
                     if not name.startswith("AWS_") and not name.lower().endswith("_proxy")}
        self._env |= {"HOME": str(scratch), "ASHLAR_METADATA": METADATA, "ASHLAR_BUILD": "never"}
        (scratch / "device").mkdir()
        self.peer = self.ashlar("metadata", "--id", "m1", "--dir", scratch / "peer",
                                "--peers", f"m1@{METADATA}")
        self.server = self.ashlar("server", "--name", "s1", "--dir", scratch / "server",
                                  "--device", f"{scratch}/device=2GiB",
                                  "--ready-file", scratch / "ready")

    def ashlar(self, *words: object, env: dict[str, str] | None = None) -> Process:
        return self._start([LAUNCHER, *words], str(words[0]), env or {})

    def _start(self, words: list[object], name: str, env: dict[str, str]) -> Process:
        log = self._logs / f"{next(self._numbers):02}-{name}.log"
        return Process(words, log, self._env | env)

    def create(self, volume: str, mib: int) -> bytes:
        """Creates a volume that is full of random bytes, and returns them."""
        self.server.runs_until("it serves", (self.scratch / "ready").exists)
        self.ashlar("volume", "create", volume, "--size", f"{mib}MiB", "--mirrors", 1).succeeds()
        return self.overwrite(volume, mib)

    def overwrite(self, volume: str, mib: int) -> bytes:
        content = self._random.randbytes(mib * MIB)
        image = self.scratch / "written"
        image.write_bytes(content)
        self._start(["nbdcopy", "--flush", image, f"{NBD}/{volume}"], "nbdcopy", {}).succeeds()
        return content

    def read(self, volume: str) -> bytes:
        image = self.scratch / "read"
        self._start(["nbdcopy", f"{NBD}/{volume}", image], "nbdcopy", {}).succeeds()
        return image.read_bytes()
