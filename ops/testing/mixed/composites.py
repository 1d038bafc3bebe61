"""Steps that prolong a rare state, so that other features reliably run into it.

They only arrange operations and faults. The model checks the results, as in every other step.
"""

import contextlib
import threading
import time

from . import checks, operations
from .cluster import SERVERS
from .errors import Unavailable
from .load import Step, step

LOSS_GRACE_SECONDS = 60  # Timing.LOSS_GRACE


@step
def grow_during_snapshot(s: Step) -> None:
    """A group snapshot waits for one volume's server, while the other volume grows and changes."""
    world, threads, healed = s.world, s.world.threads, threading.Event()
    volume, task = s.rng.choice(world.shared_volumes()), s.task()
    blocker = operations.create(task, on_one_server=True)
    checks.await_redundancy(world)
    world.cluster.stop([task.query("volume", "show", blocker.name)["mirrors"][0]["server"]])
    snapshot_task, growth_task = s.task(healed), s.task(healed)

    def planned() -> bool:
        rows = task.query("snapshot", "list", blocker.name)["snapshots"]
        return bool(rows or snapshot_task.failures)

    def grow_and_write() -> None:
        operations.grow(growth_task, volume)
        growth_task.write(volume)

    snapshot = threads.start(lambda: operations.snapshot(snapshot_task, volume, blocker))
    threads.wait(planned, 60)
    growth = threads.start(grow_and_write)
    threads.wait(lambda: growth_task.failures or not growth.is_alive(), 60)
    world.cluster.heal()
    healed.set()
    threads.join([snapshot, growth])
    name = list(volume.snapshots)[-1]
    operations.delete(task, blocker)
    operations.incremental_backup(task, volume, name)
    operations.diff(task, volume, name)
    s.balance_volumes()


@step
def flush_long_after_power_cut(s: Step) -> None:
    """A clone loses unflushed writes. Its client only reads until the grace period is over, while
    Ashlar flushes internally, for a snapshot and for the copy from the deleted origin."""
    world, task = s.world, s.task()
    origin = operations.create(task, encrypted=s.rng.random() < 0.5)
    volume = operations.clone(task, origin)
    world.reserved |= {origin.name, volume.name}
    world.expect_power_cut()
    with world.client(volume, s.rng) as client:
        task.retry(client.write_everywhere, client.detach)
        world.cluster.cut_power(SERVERS)
        client.detach()
        world.cluster.heal()
        task.retry(client.read_everything, client.detach)
        over = time.monotonic() + LOSS_GRACE_SECONDS + 2
        checks.check_contents(world, s.rng)
        for _ in range(3):
            with s.load():
                pass
        while time.monotonic() < over:
            task.retry(client.read_everything, client.detach)
            world.threads.sleep(min(5, over - time.monotonic()))
        operations.delete(task, origin)
        world.threads.require(lambda: not task.query("volume", "show", volume.name).get("origin"),
                              f"{volume.name} did not finish copying from its origin", 0.5)
        operations.snapshot(task, volume)
        with contextlib.suppress(Unavailable):
            client.read_everything()
    world.reserved.clear()
    checks.check_contents(world, s.rng)
    s.balance_volumes()
