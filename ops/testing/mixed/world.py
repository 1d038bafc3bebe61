"""The state of a run: the cluster, and the models of its volumes."""

import pathlib
import random
import threading
from collections.abc import Sequence

from .api import Api
from .client import Client
from .cluster import STORE, Cluster
from .commands import Commands
from .connection import Connection
from .deck import fork
from .journal import Journal
from .nvme_path import HOST_NQN
from .threads import Threads
from .volume import Volume


class World:
    def __init__(self, launcher: pathlib.Path, scratch: pathlib.Path, out: pathlib.Path,
                 rng: random.Random, tls: bool, large: bool) -> None:
        self.scratch, self.has_large_volume = scratch, large
        self.journal = Journal(out / "history.txt")
        self.threads = Threads()
        self.cluster = Cluster(launcher, scratch, out, self.threads, rng, tls, large)
        self.commands = Commands(self.cluster.site, self.journal, self.threads)
        self.api = Api(self.cluster, self.journal, self.threads)
        self.volumes: dict[str, Volume] = {}
        self.reserved: set[str] = set()  # volumes that one step uses exclusively
        self.authority = threading.Lock()  # a join token is valid for only one authority
        self.power_may_fail = False  # new volumes inherit it

    def create(self) -> None:
        self.cluster.create()
        self.api.create_token(self.commands)
        (self.scratch / STORE).mkdir()
        if self.cluster.site.tls:
            keys = self.commands.require("host-key", "create", HOST_NQN)
            self.cluster.credentials.nvme_key = keys["tlsKey"]
            self.cluster.credentials.nvme_secret = keys["dhchapSecret"]
            self.commands.require("store", "add", STORE, self.scratch / STORE,
                                  "--save-kit", self.scratch / "recovery-kit")

    def shared_volumes(self) -> list[Volume]:
        """In an order that does not depend on which thread added its volume first."""
        return [self.volumes[name] for name in sorted(self.volumes) if name not in self.reserved]

    def expect_power_cut(self) -> None:
        """Allows each volume to lose unflushed writes, until it is flushed and read again."""
        self.power_may_fail = True
        for volume in self.volumes.values():
            volume.power_may_fail = True

    def client(self, volume: Volume, rng: random.Random, export: str | None = None) -> Client:
        return Client(volume, self.cluster.credentials, self.journal, fork(rng), export)

    def connect(self, servers: Sequence[str], export: str, timeout: float = 60) -> Connection:
        return Connection(self.cluster.credentials, servers, export, timeout)
