"""Backup runners, which run only while an operation needs them."""

import contextlib
from collections.abc import Iterator

from ..harness.daemons import Daemon
from .cluster import Cluster
from .threads import Threads


@contextlib.contextmanager
def running(cluster: Cluster, threads: Threads, name: str) -> Iterator[Daemon]:
    """Yields a runner that the metadata group has accepted, and stops it afterwards."""
    with cluster.spawn("runner", "runner", "--name", name) as daemon:
        cluster.await_ready({name: daemon})
        yield daemon
        daemon.terminate()
        threads.require(daemon.exited, f"{name} did not end at SIGTERM")
