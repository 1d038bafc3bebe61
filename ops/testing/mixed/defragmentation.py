"""Makes a device rewrite a scattered volume in order."""

import http.client

from ..harness.daemons import METRICS_PORT
from . import operations
from .cluster import SERVERS, host
from .content import MIB
from .errors import Unavailable, Violation
from .operations import operation
from .task import Task


@operation(volumes=0)
def defragment(task: Task) -> None:
    """The rewritten blocks are shared with a snapshot."""
    world = task.world
    volume = operations.create_with(task, 2 * MIB, 2 * MIB, mirrors=3, ballast=True)

    def scatter() -> None:
        with world.client(volume, task.rng) as client:
            client.write_blocks_in_random_order()
            client.flush()

    before = task.retry(_rewritten_bytes)
    task.retry(scatter)
    name = operations.snapshot(task, volume)
    task.verify(volume)
    task.await_healing()
    for _ in world.threads.poll(interval=2):
        now = task.retry(_rewritten_bytes)
        if any(now[server] > before[server] for server in SERVERS):
            break
        # A restart resets the counter, and forgets the scattered pages.
        before = now
        task.retry(scatter)
        task.verify(volume)
    else:
        raise Violation(f"no device defragments {volume.name}")
    task.verify(volume)
    task.verify_snapshot(f"{volume.name}@{name}", volume.snapshots[name])


def _rewritten_bytes() -> dict[str, float]:
    return {server: sum(float(line.split()[-1]) for line in _metrics(server)
                        if line.startswith("ashlar_device_defragmented_bytes_total"))
            for server in SERVERS}


def _metrics(server: str) -> list[str]:
    connection = http.client.HTTPConnection(host(server), METRICS_PORT, timeout=5)
    try:
        connection.request("GET", "/metrics")
        return connection.getresponse().read().decode().splitlines()
    except (OSError, http.client.HTTPException) as failure:
        raise Unavailable(f"the metrics of {server}: {failure}") from None
    finally:
        connection.close()
