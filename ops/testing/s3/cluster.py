"""Runs one metadata peer, one server, and ashlar commands, with the built-in authority."""

import itertools
import os
import pathlib
import random
from collections.abc import Sequence

from ..harness import LAUNCHER
from ..harness.daemons import AGENT_PORT, LOCAL_METADATA, LOOPBACK, Daemon, local_arguments
from ..harness.processes import Process
from ..harness.sites import Credentials, Site

MIB = 1 << 20
# The data of the smaller backup in the scenario first-read.
FIRST_READ_MIB = int(os.environ.get("FIRST_READ_MIB", 32))


class Cluster:
    def __init__(self, scratch: pathlib.Path, logs: pathlib.Path) -> None:
        self.scratch, self._logs = scratch, logs
        self._numbers = itertools.count(1)
        self._random = random.Random(1)
        self._env = {name: value for name, value in os.environ.items()
                     if not name.startswith("AWS_") and not name.lower().endswith("_proxy")}
        self._env.update(HOME=str(scratch))
        self._site = Site(LAUNCHER, LOCAL_METADATA, scratch / "tls")
        self._site.create_authority(AGENT_PORT)
        peer, server = local_arguments(scratch, (2048 + 15 * FIRST_READ_MIB) * MIB)
        self.peer, self.server = (
            Daemon(self._site.command(*words), logs / f"{words[0]}.log", scratch, self._env)
            for words in (peer, [*server, *self._site.server_options()]))

    def ashlar(self, *words: object, env: dict[str, str] | None = None) -> Process:
        return self._start(self._site.command(*words), str(words[0]), env)

    def _start(self, words: Sequence[object], name: str,
               env: dict[str, str] | None = None) -> Process:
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
        self._start(["nbdcopy", "--flush", image, self._uri(volume)], "nbdcopy").succeeds()
        return content

    def create_large(self, volume: str, mib: int) -> None:
        """Creates a volume that is full of random bytes, without keeping them."""
        self.ashlar("volume", "create", volume, "--size", f"{mib}MiB", "--mirrors", 1).succeeds()
        self._start(["sh", "-c", 'head -c "$1" /dev/urandom | nbdcopy --flush - "$2"', "-",
                     mib * MIB, self._uri(volume)], "nbdcopy").succeeds()

    def request(self, volume: str, request: str) -> None:
        """Runs a request of qemu-io that must succeed."""
        words = Credentials(self._site.tls).qemu_io(LOOPBACK, volume, request)
        self._start(words, "qemu-io").succeeds()

    def read(self, volume: str) -> bytes:
        image = self.scratch / "read"
        self._start(["nbdcopy", self._uri(volume), image], "nbdcopy").succeeds()
        return image.read_bytes()

    def _uri(self, volume: str) -> str:
        return Credentials(self._site.tls).nbd_uri(LOOPBACK, volume)
