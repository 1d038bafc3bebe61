"""Backup runners, which run only while an operation needs them."""

import contextlib
import subprocess
from collections.abc import Iterator

from .cluster import METADATA, Cluster
from .errors import Violation
from .threads import Threads


@contextlib.contextmanager
def running(cluster: Cluster, threads: Threads, name: str) -> Iterator["subprocess.Popen[bytes]"]:
    """Yields a runner that the metadata group has accepted, and stops it afterwards."""
    ready = cluster.scratch / f"{name}.ready"
    process = cluster.spawn("runner", "--metadata", METADATA, "runner", "--name", name,
                            "--ready-file", ready)
    try:
        threads.require(lambda: ready.exists() or process.poll() is not None,
                        f"{name} did not register")
        if process.poll() is not None:
            raise Violation(f"{name} exited by itself with code {process.returncode}")
        yield process
        process.terminate()
        threads.require(lambda: process.poll() is not None, f"{name} did not end at SIGTERM")
    finally:
        process.kill()
        process.wait()
