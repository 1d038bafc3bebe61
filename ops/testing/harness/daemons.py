"""Ashlar's daemons. Their ports are fixed, because each test has its own network namespace."""

import itertools
import pathlib
from collections.abc import Sequence

from .processes import Process

PEER_PORT, NBD_PORT, NVME_PORT, METADATA_PORT, API_PORT, METRICS_PORT = range(20000, 20006)
AGENT_PORT = 20010
LOOPBACK = "127.0.0.1"
LOCAL_METADATA = f"{LOOPBACK}:{METADATA_PORT}"

_NUMBERS = itertools.count(1)


class Daemon(Process):
    def __init__(self, words: Sequence[object], log: pathlib.Path, scratch: pathlib.Path,
                 env: dict[str, str] | None = None) -> None:
        self._ready_file = scratch / f"{next(_NUMBERS)}.ready"
        super().__init__([*words, "--ready-file", self._ready_file], log, env, daemon=True)

    def ready(self) -> bool:
        return self._ready_file.exists()

    def ready_or_exited(self) -> bool:
        return self.ready() or self.exited()


def peer_arguments(name: str, hosts: dict[str, str], data: pathlib.Path) -> list[object]:
    return ["metadata", "--id", name, "--dir", data,
            "--peers", ",".join(f"{peer}@{host}:{METADATA_PORT}" for peer, host in hosts.items())]


def server_arguments(name: str, host: str, home: pathlib.Path, device_bytes: int) -> list[object]:
    return ["server", "--name", name, "--dir", home / "data",
            "--device", f"{home}/device={device_bytes}",
            "--peer", f"{host}:{PEER_PORT}", "--nbd", f"{host}:{NBD_PORT}"]


def local_arguments(home: pathlib.Path, device_bytes: int) -> tuple[list[object], list[object]]:
    """Returns the arguments of the only peer and the only server of a cluster on loopback."""
    return (peer_arguments("m1", {"m1": LOOPBACK}, home / "metadata"),
            server_arguments("s1", LOOPBACK, home, device_bytes))
