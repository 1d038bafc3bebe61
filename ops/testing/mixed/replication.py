"""Steps in which the cluster suffers a fault as a primary, and again as a replica."""

import contextlib
import threading
from collections.abc import Callable, Iterator

from . import checks, faults, operations, rollbacks
from .cluster import SERVERS
from .content import MIB, SECTOR
from .deck import fork
from .errors import Violation
from .load import Step, step
from .second_site import TAGS, SecondSite
from .task import Task
from .volume import Volume


@step
def replicate_through_rollbacks(s: Step) -> None:
    _replicate(s, rollbacks.roll_back_stopped_server, encrypted=True)


@step
def replicate_on_full_devices(s: Step) -> None:
    _replicate(s, faults.fill_devices, encrypted=False)


@step
def fail_back_after_power_cut(s: Step) -> None:
    """Only the blocks that either side has changed are copied, although writes were lost."""
    task = s.task()
    volume = operations.create_with(task, 16 * MIB, 4 * MIB, mirrors=3)
    task.fill(volume)
    with _replicated(task, volume, "1h") as site:
        image = volume.image.copy()
        with s.world.client(volume, s.rng) as client:
            task.retry(lambda: client.write_mebibytes([0]), client.detach)
            s.world.cluster.cut_power(SERVERS)
            client.detach()
        site.replication("promote", "--force", "--accept-loss")
        site.write(volume.name, image, range(5 * MIB // SECTOR, 6 * MIB // SECTOR), next(TAGS))
        s.world.cluster.heal()
        task.command("replication", "rejoin", site.name)
        s.world.threads.require(
            lambda: "point-" in str(task.query("replication", "show", site.name)["points"]),
            "the former primary received no point", 1)
        sent = task.query("replication", "show", site.name)["lastBytes"]
        s.world.journal.note(f"  the failback sent {sent} bytes", show=True)
        if not MIB <= sent <= 1.1 * 2 * MIB:
            raise Violation(f"a failback sent {sent} bytes for changes of 2 MiB")
        volume.replace(image)
    checks.check_contents(s.world, s.rng)


def _replicate(s: Step, fault: Callable[[Step], None], encrypted: bool) -> None:
    task = s.task()
    volume = operations.clone(task, operations.create(task, encrypted))
    task.command("volume", "set", volume.name, "--mirrors", 3)
    with _replicated(task, volume, "5s") as site:
        site.commands.require("volume", "rename", volume.name, "renamed")
        with _in_background(s, s.world.client(volume, s.rng).run):
            operations.grow(task, volume)
            task.command("volume", "flatten", volume.name)
            fault(s)
        operations.revert(task, volume)
        task.verify(volume)
        task.command("replication", "demote", site.name)
        site.replication("promote")
        data = site.read("renamed")
        if len(data) != volume.size:
            raise Violation(f"the promoted replica has {len(data)} bytes, not {volume.size}")
        volume.image.observe("the promoted replica", 0, data)

        volume.size += MIB + SECTOR
        image, rng = volume.image.copy(volume.size), fork(s.rng)
        site.commands.require("volume", "grow", "renamed", "--size", volume.size, "--reconnect")

        def write(keep_going: Callable[[], bool]) -> None:
            while keep_going():
                sectors = range(rng.randrange(len(image.tags)), len(image.tags))[:300]
                site.write("renamed", image, sectors, next(TAGS))
                s.world.threads.sleep(1)
        with _in_background(s, write):
            fault(s)
        volume.replace(image)


@contextlib.contextmanager
def _replicated(task: Task, volume: Volume, period: str) -> Iterator[SecondSite]:
    """Hides the volume from other steps. The body makes the second site the primary; afterwards
    the volume moves back, and is compared and deleted."""
    site = SecondSite(task)
    del task.world.volumes[volume.name]
    with site.running():
        task.command("replication", "create", site.name, volume.name, "--remote", site.name,
                     "--every", period, "--keep", 2, done_if="ALREADY_EXISTS")
        task.world.threads.require(lambda: site.replication("show")["points"],
                                   "the second site received no point", 1)
        yield site
        site.replication("demote")
        task.command("replication", "promote", site.name)
        task.command("replication", "delete", site.name, done_if="NOT_FOUND")
    task.world.volumes[volume.name] = volume
    task.verify(volume)
    operations.delete(task, volume)


@contextlib.contextmanager
def _in_background(s: Step, work: Callable[[Callable[[], bool]], None]) -> Iterator[None]:
    finished = threading.Event()
    thread = s.world.threads.start(lambda: work(lambda: not finished.is_set()))
    yield
    finished.set()
    s.world.threads.join([thread])
