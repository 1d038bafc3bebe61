"""The state of a run: the cluster, and the models of its volumes."""

import pathlib
import random

from .api import Api
from .client import Client
from .cluster import Cluster
from .commands import Commands
from .deck import fork
from .journal import Journal
from .threads import Threads
from .volume import Volume


class World:
    def __init__(self, launcher: pathlib.Path, scratch: pathlib.Path, out: pathlib.Path,
                 rng: random.Random) -> None:
        self.scratch = scratch
        self.journal = Journal(out / "history.txt")
        self.threads = Threads()
        self.cluster = Cluster(launcher, scratch, out, self.threads, rng)
        self.commands = Commands(launcher, self.journal, self.threads)
        self.api = Api(self.cluster, self.journal, self.threads)
        self.volumes: dict[str, Volume] = {}
        self.reserved: set[str] = set()  # volumes that one step uses exclusively
        self.power_may_fail = False  # new volumes inherit it

    def shared_volumes(self) -> list[Volume]:
        """In an order that does not depend on which thread added its volume first."""
        return [self.volumes[name] for name in sorted(self.volumes) if name not in self.reserved]

    def expect_power_cut(self) -> None:
        """Allows each volume to lose unflushed writes, until it is flushed and read again."""
        self.power_may_fail = True
        for volume in self.volumes.values():
            volume.power_may_fail = True

    def client(self, volume: Volume, rng: random.Random, export: str | None = None) -> Client:
        return Client(volume, self.journal, fork(rng), export)
