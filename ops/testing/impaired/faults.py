"""The faults of machine 3. Each lasts until the cluster is removed, or `ended` is set."""

import dataclasses
import errno
import itertools
import os
import signal
import threading
from collections.abc import Callable

from ..harness.daemons import PEER_PORT
from ..harness.processes import run
from .cluster import Cluster

MACHINE = 3


@dataclasses.dataclass(frozen=True)
class Fault:
    cause: Callable[[Cluster, threading.Event], object]
    # What 'explain' must say under the heading of s3, as a regular expression.
    diagnosis: str


def slow_disk(cluster: Cluster, _: threading.Event) -> None:
    cluster.slow_disk_marker(MACHINE).touch()


def lose_jumbo_frames(_cluster: Cluster, _: threading.Event) -> None:
    run("ip", "link", "set", f"port{MACHINE}", "mtu", 1500)


def lose_packets(cluster: Cluster, _: threading.Event) -> None:
    _drop(cluster, "INPUT -i eth0 -m statistic --mode random --probability 0.05")


def slow_link(cluster: Cluster, _: threading.Event) -> None:
    limit = "root tbf rate 100mbit burst 32kb latency 50ms".split()
    run("tc", "qdisc", "add", "dev", f"port{MACHINE}", *limit)
    run(*cluster.on(MACHINE), "tc", "qdisc", "add", "dev", "eth0", *limit)


def flap(_: Cluster, ended: threading.Event) -> None:
    """The link is down for 3 s of every 8."""
    while not ended.is_set():
        run("ip", "link", "set", f"port{MACHINE}", "down")
        ended.wait(3)
        run("ip", "link", "set", f"port{MACHINE}", "up")
        ended.wait(5)


def block_outgoing(cluster: Cluster, _: threading.Event) -> None:
    _drop(cluster, f"INPUT -i eth0 -p tcp --sport {PEER_PORT}")


def block_incoming(cluster: Cluster, _: threading.Event) -> None:
    _drop(cluster, f"INPUT -i eth0 -p tcp --dport {PEER_PORT}")


def starve(cluster: Cluster, ended: threading.Event) -> None:
    """The machine's daemons run for 10 ms of every 100."""
    daemons = [cluster.daemons[f"{role}{MACHINE}"] for role in "sm"]
    while not ended.is_set():
        for number, seconds in ((signal.SIGSTOP, 0.09), (signal.SIGCONT, 0.01)):
            for daemon in daemons:
                daemon.send_signal(number)
            ended.wait(seconds)


def fill_file_system(cluster: Cluster, _: threading.Event) -> None:
    step = 16 << 20
    with (cluster.home(MACHINE) / "other-file").open("wb") as file:
        try:
            for offset in itertools.count(0, step):
                os.posix_fallocate(file.fileno(), offset, step)
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise


def _drop(cluster: Cluster, rule: str) -> None:
    run(*cluster.on(MACHINE), "iptables", "-A", *rule.split(), "-j", "DROP")


FAULTS = {
    "slow-disk": Fault(slow_disk, "device .* is slow"),
    "jumbo-frames": Fault(lose_jumbo_frames, "loses large packets"),
    "packet-loss": Fault(lose_packets, "has packet loss"),
    "slow-link": Fault(slow_link, "has a slow network link"),
    "flapping-link": Fault(flap, "has a flapping network link"),
    "blocked-outgoing": Fault(block_outgoing, "does not reach most of the others"),
    "blocked-incoming": Fault(block_incoming, "cannot reach it"),
    "starved-processor": Fault(starve, "is starved of processor time"),
    "full-file-system": Fault(fill_file_system, "other files have filled its file system"),
}
