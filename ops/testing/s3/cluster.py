"""Runs one metadata peer, one server, and ashlar commands."""

import itertools
import os
import pathlib
import random

from ..harness import LAUNCHER
from ..harness.daemons import LOCAL_METADATA, LOCAL_NBD, Daemon, local_arguments
from ..harness.processes import Process

MIB = 1 << 20


class Cluster:
    def __init__(self, scratch: pathlib.Path, logs: pathlib.Path) -> None:
        self.scratch, self._logs = scratch, logs
        self._numbers = itertools.count(1)
        self._random = random.Random(1)
        self._env = {name: value for name, value in os.environ.items()
                     if not name.startswith("AWS_") and not name.lower().endswith("_proxy")}
        self._env.update(HOME=str(scratch), ASHLAR_METADATA=LOCAL_METADATA, ASHLAR_BUILD="never")
        self.peer, self.server = (
            Daemon([LAUNCHER, *words], logs / f"{words[0]}.log", scratch, self._env)
            for words in local_arguments(scratch, 2048 * MIB))

    def ashlar(self, *words: object, env: dict[str, str] | None = None) -> Process:
        return self._start([LAUNCHER, *words], str(words[0]), env)

    def _start(self, words: list[object], name: str, env: dict[str, str] | None = None) -> Process:
        log = self._logs / f"{next(self._numbers):02}-{name}.log"
        return Process(words, log, self._env | (env or {}))

    def create(self, volume: str, mib: int) -> bytes:
        """Creates a volume that is full of random bytes, and returns them."""
        self.server.runs_until("it serves", self.server.ready)
        self.ashlar("volume", "create", volume, "--size", f"{mib}MiB", "--mirrors", 1).succeeds()
        return self.overwrite(volume, mib)

    def overwrite(self, volume: str, mib: int) -> bytes:
        content = self._random.randbytes(mib * MIB)
        image = self.scratch / "written"
        image.write_bytes(content)
        self._start(["nbdcopy", "--flush", image, f"{LOCAL_NBD}/{volume}"], "nbdcopy").succeeds()
        return content

    def read(self, volume: str) -> bytes:
        image = self.scratch / "read"
        self._start(["nbdcopy", f"{LOCAL_NBD}/{volume}", image], "nbdcopy").succeeds()
        return image.read_bytes()
