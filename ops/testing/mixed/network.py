"""A network namespace for each machine, and the bridge that joins them. No route leads out.

The bridge is in the run's own namespace, with the clients, the commands, the API and the runners.
They reach every machine during a partition, so that they also meet its outdated side.
"""

import pathlib
from collections.abc import Iterable, Sequence

from ..harness.processes import run

_PREFIX = "198.51.100"  # reserved for documentation (RFC 5737)
_BRIDGE = "switch"
_UNUSED_LINK_ADDRESS = "02:00:00:00:00:00"


def address(index: int) -> str:
    return f"{_PREFIX}.{index + 1}"


class Network:
    """Used by the main thread only."""

    def __init__(self, directory: pathlib.Path, machines: Sequence[str]) -> None:
        self._directory, self._machines = directory, machines
        self._mounted: list[pathlib.Path] = []
        self._cut_senders: set[str] = set()

    def create(self) -> None:
        self._directory.mkdir()
        run("ip", "link", "add", _BRIDGE, "up", "type", "bridge")
        run("ip", "address", "add", f"{_PREFIX}.254/24", "dev", _BRIDGE)
        for machine in self._machines:
            namespace = self._directory / machine
            namespace.touch()
            run("unshare", f"--net={namespace}", "ip", "link", "set", "lo", "up")
            self._mounted.append(namespace)
            run("ip", "link", "add", "name", machine, "master", _BRIDGE, "up",
                "type", "veth", "peer", "name", "eth0", "netns", namespace)
            self._ip(machine, "address", "add", f"{self._address(machine)}/24", "dev", "eth0")
            self._ip(machine, "link", "set", "eth0", "up")

    def enter(self, machine: str) -> list[str]:
        """Returns the prefix that runs a command on the machine."""
        return ["nsenter", f"--net={self._directory / machine}"]

    def cut(self, senders: Iterable[str], receivers: Sequence[str]) -> None:
        """Silently drops the packets of one direction."""
        for sender in senders:
            self._cut_senders.add(sender)
            for receiver in receivers:
                self._ip(sender, "neighbour", "replace", self._address(receiver), "dev", "eth0",
                         "lladdr", _UNUSED_LINK_ADDRESS, "nud", "permanent")

    def heal(self) -> None:
        while self._cut_senders:
            self._ip(self._cut_senders.pop(), "neighbour", "flush", "dev", "eth0",
                     "nud", "permanent")

    def destroy(self) -> None:
        while self._mounted:
            run("umount", self._mounted.pop())

    def _address(self, machine: str) -> str:
        return address(self._machines.index(machine))

    def _ip(self, machine: str, *words: str) -> None:
        run(*self.enter(machine), "ip", *words)
