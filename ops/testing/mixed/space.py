"""Steps in which background work or another program competes with clients for free space."""

import threading
import time

from . import checks, faults, operations, rewrites, runner
from .capture import Capture
from .client import Client
from .cluster import DEVICE_BYTES, SERVERS
from .content import MIB, SECTOR, content
from .errors import Violation
from .load import Step, step
from .task import Task
from .volume import Volume

FILL = 0.8  # of each device, so that three devices cannot hold the data of four
BALLAST_BYTES, BALLAST_EXTENT_BYTES = 256 * MIB, 4 * MIB
IMPORT_BYTES = 64 * MIB  # its two copies exceed the free space of all devices
SETTLED_SECONDS = 4
SHORTAGE_SECONDS = 30  # SpaceOrder.LASTING


@step
def repair_on_nearly_full_devices(s: Step) -> None:
    """A server is lost, and the others lack the space for its data. A client must be able to keep
    writing, schedules must keep running, and the oldest scheduled snapshot must stay, even if
    deletion for space is allowed."""
    world, threads, task = s.world, s.world.threads, s.task()
    task.command("settings", "--delete-snapshots-for-space", "on")
    lost = s.rng.choice(SERVERS)
    world.journal.note(f"  on {lost}", show=True)
    busy = operations.create_with(task, size=MIB, extent=MIB, mirrors=len(SERVERS))
    ballast = _create_ballast(task)
    world.reserved |= {busy.name, ballast.name}
    task.command("snapshot", "schedule", ballast.name, "--every", "52w", "--keep", 2)
    oldest = _await_new_snapshot(task, ballast, set())
    repair_after = task.query("status")["repairAfterSeconds"]
    client, finished = world.client(busy, s.rng), threading.Event()
    with runner.running(world.cluster, threads, task.name("runner")):
        with Capture([busy]) as capture:
            writer = threads.start(lambda: client.run(lambda: not finished.is_set()))
            task.command("snapshot", "schedule", busy.name, "--every", "2s", "--keep", 2)
            task.command("backup", "schedule", busy.name, "--every", "5s", "--keep", 2,
                         *operations.store_options(task, busy))
            task.command("settings", "--repair-after", 1)
            _lose_server(task, lost)
            _await_progress(task, client)
            task.command("snapshot", "unschedule", busy.name, done_if="NOT_FOUND")
            finished.set()
            threads.join([writer])
        _check_scheduled_backup(task, busy)
    if client.changes_without_space:
        raise Violation(f"{client.changes_without_space} changes of {busy.name} failed with "
                        f"ENOSPC during the repair")
    for name in _scheduled_snapshots(task, busy)[-1:]:
        task.verify_snapshot(f"{busy.name}@{name}", capture.image(busy, busy.size))
    task.command("settings", "--repair-after", repair_after)
    world.cluster.heal()
    _check_import_without_space(task, ballast)
    checks.await_redundancy(world)
    if oldest not in _scheduled_snapshots(task, ballast):
        raise Violation(f"{ballast.name}@{oldest} was deleted during the repair")
    world.reserved.clear()
    checks.check_contents(world, s.rng)
    operations.delete(task, ballast)
    operations.delete(task, busy)
    task.command("settings", "--delete-snapshots-for-space", "off")


@step
def fill_file_systems(s: Step) -> None:
    cluster = s.world.cluster
    with s.load():
        for machine in faults.choose(s, SERVERS, 1, 2, 4):
            cluster.disks[machine].fill(leave=s.rng.choice([0, 1, 4]) * MIB)
        s.world.threads.sleep(3)
    allocated, server = min(((cluster.device(name) / "log").stat().st_blocks * SECTOR, name)
                            for name in SERVERS)
    task = s.task()
    if allocated < 0.7 * DEVICE_BYTES:  # earlier steps may have made the devices take all they need
        _check_snapshot_on_full_file_system(task, server)


def _check_snapshot_on_full_file_system(task: Task, server: str) -> None:
    """A scheduled snapshot must stay, although it may be deleted and that would free space."""
    world, offsets = task.world, range(0, 8 * MIB, MIB)
    task.command("settings", "--balancer", "off")
    task.command("settings", "--delete-snapshots-for-space", "on")
    checks.await_redundancy(world)
    volume = operations.create_with(task, DEVICE_BYTES, 64 * MIB, len(SERVERS), ballast=True)
    task.fill(volume, offsets)
    task.command("snapshot", "schedule", volume.name, "--every", "52w", "--keep", 2)
    snapshot = _await_new_snapshot(task, volume, set())
    task.fill(volume, offsets)
    world.cluster.disks[server].fill(leave=0)

    def reported() -> bool:
        faults.write_until_full(task, server, volume.name)
        return any(row["kind"] == "device-full" and "other files" in str(row)
                   for row in task.query("status")["problems"])
    world.threads.require(reported, f"the status did not name the full file system of {server}", 1)
    world.threads.sleep(SHORTAGE_SECONDS + 2 * SETTLED_SECONDS)
    if snapshot not in _scheduled_snapshots(task, volume):
        raise Violation(f"{volume.name}@{snapshot} was deleted for another program's files")
    world.journal.count("outcomes", "snapshots kept on a full file system")
    world.cluster.heal()
    operations.delete(task, volume)
    task.command("settings", "--delete-snapshots-for-space", "off")
    task.command("settings", "--balancer", "on")


def _create_ballast(task: Task) -> Volume:
    """Writes only so much of each extent that no device exceeds FILL."""
    task.command("settings", "--balancer", "off")
    checks.await_redundancy(task.world)
    ballast = operations.create_with(task, BALLAST_BYTES, BALLAST_EXTENT_BYTES,
                                     mirrors=task.rng.choice([2, 3]), ballast=True)
    view = task.query("volume", "show", ballast.name)
    room = {server: FILL * (used + free) - used for server, (used, free) in _space(task).items()}
    offsets = []
    for within in range(0, BALLAST_EXTENT_BYTES, MIB):
        for extent in view["extents"]:
            servers = [row["server"] for row in view["mirrors"] if row["extent"] == extent["id"]]
            if all(room[server] >= MIB for server in servers):
                room.update({server: room[server] - MIB for server in servers})
                offsets.append(extent["index"] * BALLAST_EXTENT_BYTES + within)
    task.fill(ballast, sorted(offsets))
    task.command("settings", "--balancer", "on")
    return ballast


def _lose_server(task: Task, lost: str) -> None:
    """Returns when the repair has copied data, and copies no more."""
    def used_by_survivors() -> int:
        return sum(used for server, (used, _) in _space(task).items() if server != lost)

    most, grown_at = used_by_survivors(), None
    task.world.cluster.kill([lost])
    for _ in task.world.threads.poll(interval=1):
        used = used_by_survivors()
        if used > most + 2 * BALLAST_EXTENT_BYTES:
            most, grown_at = used, time.monotonic()
        elif grown_at and time.monotonic() - grown_at > SETTLED_SECONDS:
            task.world.journal.note(f"  used and free after the repair: {_space(task)}")
            return
    raise Violation(f"no data of {lost} was repaired, although the other devices have space")


def _await_progress(task: Task, client: Client) -> None:
    """The repair waits and says why, while the client and the snapshot schedule continue."""
    batches = client.batches
    task.world.threads.require(
        lambda: any(row["kind"] == "waits-for-space" for row in task.query("status")["problems"]),
        "the status did not say that the repair waits for space", 1)
    _await_new_snapshot(task, client.volume, set(_scheduled_snapshots(task, client.volume)))
    task.world.threads.require(lambda: client.batches > batches + 10,
                               f"the client of {client.volume.name} did not keep writing")


def _check_scheduled_backup(task: Task, volume: Volume) -> None:
    """The second run has started after the client's last change."""
    task.verify(volume)
    for _ in range(2):
        task.command("backup", "run", volume.name)
    task.command("backup", "unschedule", volume.name, done_if="NOT_FOUND")
    name = task.query("volume", "show", volume.name)["lastBackup"]["name"]
    operations.check_backup(task, volume, f"{volume.name}@{name}", volume.image.copy())


def _check_import_without_space(task: Task, volume: Volume) -> None:
    """The step compares the volume's content afterwards."""
    file = task.world.scratch / task.name("image")
    file.write_bytes(content(1, range(MIB // SECTOR)) * (IMPORT_BYTES // MIB))
    task.require_refusal("volume", "import", volume.name, file, "--force", reason="NO_SPACE")
    file.unlink()
    if rewrites.is_recorded(task, volume.name):
        raise Violation(f"a refused import has left a rewrite of {volume.name}")


def _await_new_snapshot(task: Task, volume: Volume, known: set[str]) -> str:
    for _ in task.world.threads.poll(interval=1):
        for name in _scheduled_snapshots(task, volume):
            if name not in known:
                return name
    raise Violation(f"the schedule of {volume.name} takes no snapshot")


def _scheduled_snapshots(task: Task, volume: Volume) -> list[str]:
    rows = task.retry(lambda: operations.snapshots_named(task, volume, "auto-"))
    return sorted(row["name"] for row in rows)


def _space(task: Task) -> dict[str, tuple[int, int]]:
    """Returns the used and the free bytes of each server that has reported them."""
    return {row["name"]: (device["used"], device["free"])
            for row in task.query("server", "list")["servers"] for device in row["devices"]
            if device.get("used") is not None}
