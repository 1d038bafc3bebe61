"""One operation for each feature of Ashlar. To add a feature, write a function with @operation.

An operation gets a Task and volumes that no other operation uses meanwhile. It runs its commands
and updates the model. It creates what it needs, so it can be drawn at any time.
"""

import dataclasses
import pathlib
import re
import shutil
import zlib
from collections.abc import Callable
from typing import TypeVar

from . import csi, runner
from .api import Request
from .capture import Capture
from .cluster import PEERS, SERVERS, STORE
from .commands import Json
from .connection import any_server
from .content import MIB, SECTOR
from .errors import Unavailable, Violation
from .image import Image, check_diff
from .nvme_path import HOST_NQN
from .task import Task
from .volume import Change, Volume

F = TypeVar("F", bound=Callable[..., object])


@dataclasses.dataclass(frozen=True)
class Operation:
    run: Callable[..., object]
    volumes: int
    exclusive: bool  # no client uses its volumes
    needs_tls: bool


OPERATIONS: dict[str, Operation] = {}


def operation(volumes: int = 1, exclusive: bool = False,
              needs_tls: bool = False) -> Callable[[F], F]:
    def register(run: F) -> F:
        OPERATIONS[run.__name__.replace("_", "-")] = Operation(run, volumes, exclusive, needs_tls)
        return run
    return register


# Volumes


@operation(volumes=0)
def create(task: Task, encrypted: bool = False, on_one_server: bool = False,
           nvme: bool = False, name: str | None = None) -> Volume:
    """Two mirrors or more by default, so that one rolled-back server loses nothing."""
    name, size = name or task.name("v"), MIB + _random_size(task, 3)
    extent = (64 if on_one_server else task.rng.choice([2, 3, 64])) * MIB
    mirrors = 1 if on_one_server else task.rng.choice([2, 3])
    volume = create_with(task, size, extent, mirrors, encrypted, name)
    if nvme:
        volume.subsystem = task.command("volume", "publish", name, "--host", HOST_NQN)["subsystem"]
    task.write(volume)
    return volume


def create_with(task: Task, size: int, extent: int, mirrors: int, encrypted: bool = False,
                name: str | None = None, ballast: bool = False) -> Volume:
    """Creates an empty volume. Ballast is never compressed, so that it keeps its space."""
    name = name or task.name("v")
    compression = "off" if encrypted or ballast or zlib.crc32(name.encode()) % 3 == 0 else "zstd"
    task.command("volume", "create", name, "--size", size, "--extent-size", extent,
                 "--compression", compression,
                 "--mirrors", mirrors, *key_options(task, encrypted), done_if="ALREADY_EXISTS",
                 api=Request("POST", "/v1/volumes", {
                     "name": name, "size": size, "extentSize": extent, "encrypted": encrypted,
                     "compression": compression, "policy": {"mirrors": mirrors}}))
    return task.add(name, Image(size), encrypted)


@operation(volumes=0)
def create_encrypted(task: Task) -> Volume:
    return create(task, encrypted=True)


@operation(exclusive=True)
def delete(task: Task, volume: Volume) -> None:
    task.command("volume", "delete", volume.name, "--snapshots", "--force", done_if="NOT_FOUND",
                 api=Request("DELETE", f"/v1/volumes/{volume.name}?snapshots=true&force=true"))
    task.command("volume", "purge", volume.name, done_if="NOT_FOUND")
    del task.world.volumes[volume.name]


@operation(exclusive=True)
def undelete(task: Task, volume: Volume) -> None:
    """The volume stays deleted until the fault has ended."""
    name = _any_snapshot(task, volume)
    number = task.query("volume", "show", volume.name)["id"]
    deletion = ("volume", "delete", volume.name, "--snapshots", "--force")
    task.command("volume", "protect", volume.name)
    task.require_refusal(*deletion, reason="protected from deletion")
    task.command("volume", "unprotect", volume.name)
    task.command("settings", "--undelete-period", "1d")
    task.command(*deletion, done_if="NOT_FOUND")
    task.await_healing()
    task.command("volume", "undelete", f"{volume.name}~{number}", done_if="NOT_FOUND",
                 api=Request("POST", f"/v1/deleted-volumes/{number}/undelete",
                             {"name": volume.name}))
    task.verify(volume)
    task.verify_snapshot(f"{volume.name}@{name}", volume.snapshots[name])
    task.command("volume", "purge", "--all")  # what other operations have deleted meanwhile


@operation()
def grow(task: Task, volume: Volume) -> None:
    size = volume.size + 16 * SECTOR + _random_size(task, 2)
    with volume.lock:
        volume.image.grow(size)
    reconnect = bool(task.rng.randrange(2))
    task.command("volume", "grow", volume.name, "--size", size, *["--reconnect"] * reconnect,
                 api=Request("POST", f"/v1/volumes/{volume.name}/grow",
                             {"size": size, "reconnect": reconnect}))
    volume.size = size


@operation()
def set_mirrors(task: Task, volume: Volume) -> None:
    for count in task.rng.sample([2, 3, 4], 2):
        task.command("volume", "set", volume.name, "--mirrors", count,
                     api=Request("PATCH", f"/v1/volumes/{volume.name}/policy", {"mirrors": count}))


@operation()
def set_limits(task: Task, volume: Volume) -> None:
    iops, bandwidth = task.rng.choice([(100, 0), (0, 8 * MIB), (200, 8 * MIB)])
    task.command("volume", "set", volume.name, "--iops", iops, "--bandwidth", bandwidth)


@operation()
def handover(task: Task, volume: Volume) -> None:
    server = task.rng.choice(SERVERS)
    task.command("volume", "handover", volume.name, "--to", server,
                 api=Request("POST", f"/v1/volumes/{volume.name}/handover", {"to": server}))


@operation(exclusive=True)
def import_and_export(task: Task, volume: Volume) -> None:
    image, file = Image(volume.size), task.world.scratch / task.name("image")
    written = Change("write", range(task.rng.randrange(len(image.tags) // 2), len(image.tags) - 9))
    image.put(written.sectors, written.tag)
    file.write_bytes(image.render(range(len(image.tags))))
    _overwrite(task, volume, image, "volume", "import", volume.name, file)
    file.unlink()
    task.command("volume", "export", volume.name, file,
                 cleanup=lambda: file.unlink(missing_ok=True))
    if file.stat().st_size != volume.size:
        raise Violation(f"the export of {volume.name} has {file.stat().st_size} bytes")
    volume.observe(f"the export of {volume.name}", 0, file.read_bytes())
    file.unlink()


@operation()
def export_under_load(task: Task, volume: Volume) -> None:
    """The image shows one instant, although a client writes."""
    file = task.world.scratch / task.name("image")
    with Capture([volume]) as capture:
        task.command("volume", "export", volume.name, file,
                     cleanup=lambda: file.unlink(missing_ok=True))
    data = file.read_bytes()
    file.unlink()
    image = capture.image(volume, len(data))
    image.observe(f"the export of {volume.name}", 0, data)
    capture.check_order("for an export", {volume: image})
    task.world.journal.count("outcomes", "bytes compared", len(data))


@operation(exclusive=True)
def publish(task: Task, volume: Volume) -> None:
    world = task.world
    export = task.retry(lambda: csi.publish(world.cluster, world.threads, volume.name, "node-1"))
    task.write(volume, export)
    try:
        with world.connect(any_server(task.rng), volume.name, timeout=5) as connection:
            connection.read(range(1))
        raise Violation(f"{volume.name} is published to a node, but served to another client")
    except Unavailable:
        task.command("volume", "unpublish", volume.name)


# Snapshots and clones


@operation()
def snapshot(task: Task, *volumes: Volume) -> str:
    name, commands = task.name("s"), task.world.commands
    exports = [f"{volume.name}@{name}" for volume in volumes]

    def find() -> list[Json]:
        rows = [row for row in commands.attempt("snapshot", "list")["snapshots"]
                if row["name"] == name]
        if any(row["state"] != "taken" for row in rows):
            raise Unavailable(f"snapshot {name} is still planned")
        return rows or commands.attempt("snapshot", "create", *exports)["snapshots"]

    with Capture(volumes) as capture:
        answer = task.command("snapshot", "create", *exports, "--timeout", 120,
                              done_if="ALREADY_EXISTS",
                              api=Request("POST", "/v1/snapshot-groups", {
                                  "volumes": [volume.name for volume in volumes], "name": name}))
        sizes = {row["volume"]: row["size"] for row in answer.get("snapshots") or task.retry(find)}
    if set(sizes) != {volume.name for volume in volumes}:
        raise Violation(f"of the group {exports} only {sorted(sizes)} have a snapshot")
    images = {volume: capture.image(volume, sizes[volume.name]) for volume in volumes}
    for export, volume in zip(exports, volumes):
        task.verify_snapshot(export, images[volume])
        volume.snapshots[name] = images[volume]
    capture.check_order(name, images)
    return name


@operation(volumes=2)
def group_snapshot(task: Task, *volumes: Volume) -> None:
    snapshot(task, *volumes)


@operation()
def delete_snapshot(task: Task, volume: Volume, name: str | None = None) -> None:
    name = name or _any_snapshot(task, volume)
    task.command("snapshot", "delete", f"{volume.name}@{name}", done_if="NOT_FOUND",
                 api=Request("DELETE", f"/v1/volumes/{volume.name}/snapshots/{name}"))
    del volume.snapshots[name]


@operation()
def diff(task: Task, volume: Volume, since: str | None = None) -> None:
    since = since or _any_snapshot(task, volume)
    _diff(task, volume, f"{volume.name}@{since}", volume.snapshots[since])


@operation()
def diff_from_mark(task: Task, volume: Volume) -> None:
    name = _any_snapshot(task, volume)
    image = volume.snapshots[name]
    mark = task.command("snapshot", "mark", f"{volume.name}@{name}")["mark"]
    delete_snapshot(task, volume, name)
    _diff(task, volume, mark, image)


@operation()
def schedule(task: Task, volume: Volume) -> None:
    _scheduled_snapshot(task, volume, [volume.name])


@operation()
def schedule_by_label(task: Task, volume: Volume) -> None:
    label = f"mixed={task.name('label')}"
    task.command("volume", "label", volume.name, label)
    _scheduled_snapshot(task, volume, ["--label", label])


def _scheduled_snapshot(task: Task, volume: Volume, target: list[str]) -> None:
    def attempt() -> None:
        commands = task.world.commands
        with Capture([volume]) as capture:
            commands.attempt("snapshot", "schedule", *target, "--every", "1w", "--keep", 1)
            for _ in task.world.threads.poll(10 * commands.usual_seconds, 0.5):
                rows = snapshots_named(task, volume, "auto-")
                if rows:
                    break
            else:
                raise Unavailable(f"the schedule of {volume.name} takes no snapshot")
        task.read_snapshot(f"{volume.name}@{rows[0]['name']}",
                           capture.image(volume, rows[0]["size"]))

    def unschedule() -> None:
        try:
            task.world.commands.attempt("snapshot", "unschedule", *target, "--snapshots")
        except Unavailable as failure:
            if "NOT_FOUND" not in str(failure):
                raise

    task.retry(attempt, unschedule)
    task.retry(unschedule)


@operation()
def clone(task: Task, origin: Volume) -> Volume:
    return _clone_of(task, origin, _any_snapshot(task, origin))


def _clone_of(task: Task, origin: Volume, source: str) -> Volume:
    name = task.name("v")
    size = origin.snapshots[source].size + task.rng.choice([0, 0, _random_size(task, 2)])
    two = task.rng.randrange(2)
    task.command("snapshot", "clone", f"{origin.name}@{source}", name, "--size", size,
                 *["--mirrors", "2"] * two, done_if="ALREADY_EXISTS",
                 api=Request("POST", f"/v1/volumes/{origin.name}/snapshots/{source}/clone", {
                     "name": name, "size": size, "policy": {"mirrors": 2} if two else {}}))
    return task.add(name, origin.snapshots[source].copy(size), origin.encrypted)


@operation()
def clone_of_clone(task: Task, origin: Volume) -> None:
    middle = clone(task, origin)
    task.write(middle)
    task.write(clone(task, middle))
    if task.rng.random() < 0.5:
        delete(task, middle)


@operation(exclusive=True)
def delete_origin(task: Task, origin: Volume) -> None:
    copy = clone(task, origin)
    delete(task, origin)
    task.write(copy)


@operation(exclusive=True)
def flatten(task: Task, origin: Volume) -> None:
    """Two clones share a snapshot of a deleted volume, until one of them is flattened."""
    source = _any_snapshot(task, origin)
    first, second = _clone_of(task, origin, source), _clone_of(task, origin, source)
    delete(task, origin)
    task.write(second)
    task.command("volume", "flatten", first.name, "--no-wait")
    task.write(first)


@operation(exclusive=True)
def revert(task: Task, volume: Volume) -> None:
    name = _any_snapshot(task, volume)
    _overwrite(task, volume, volume.snapshots[name], "snapshot", "revert", f"{volume.name}@{name}")


# Backups


@operation()
def incremental_backup(task: Task, volume: Volume, base: str | None = None) -> None:
    back_up(task, volume, base or snapshot(task, volume))
    _restore_as_new_volume(task, volume, *back_up(task, volume))


@operation(exclusive=True)
def restore_over_volume(task: Task, volume: Volume) -> None:
    backup, image = back_up(task, volume)
    _overwrite(task, volume, image, "backup", "restore", backup, "--to", volume.name, "--overwrite",
               *store_options(task, volume))


@operation()
def restore_to_file(task: Task, volume: Volume) -> None:
    check_backup(task, volume, *back_up(task, volume))


@operation()
def full_backup(task: Task, volume: Volume) -> None:
    """A full backup must be restorable without any pack of the previous backup."""
    store = task.name("store")
    back_up(task, volume, store=store)
    earlier = _packs(task, volume, store, "*")
    backup, image = back_up(task, volume, store=store, full=True)
    for pack in earlier:
        pack.unlink(missing_ok=True)
    check_backup(task, volume, backup, image, store)
    shutil.rmtree(_store_path(task, store))


@operation(exclusive=True)
def repair_backup(task: Task, volume: Volume) -> None:
    """After a power cut all blocks may count as changed; the test then repeats without a fault."""
    store, zeroed = task.name("store"), task.rng.random() < 0.5

    def attempt() -> None:
        task.write(volume)
        backup, image = back_up(task, volume, store=store)
        for pack in _packs(task, volume, store, "*-data-*"):
            if zeroed:
                pack.write_bytes(bytes(pack.stat().st_size))
            else:
                pack.unlink()
        failures = task.failures
        answer = task.command("backup", "repair", volume.name, *store_options(task, volume, store),
                              done_if="still damaged")
        if not answer:
            raise Unavailable(f"the backup {backup} is still damaged")
        if task.failures == failures and backup.partition("@")[2] not in answer["repaired"]:
            raise Violation(f"the repair did not notice that {backup} has lost its data")
        check_backup(task, volume, backup, image, store)

    def remove_store() -> None:
        shutil.rmtree(_store_path(task, store))

    task.retry(attempt, remove_store)
    remove_store()


@operation()
def delete_backup(task: Task, volume: Volume) -> None:
    """Either of two backups that share packs is deleted, and the other is restored."""
    backups = [back_up(task, volume), back_up(task, volume)]
    task.rng.shuffle(backups)
    (deleted, _), kept = backups
    task.command("backup", "delete", deleted, "--yes", *store_options(task, volume),
                 done_if="NOT_FOUND")
    rows = task.query("backup", "list", volume.name, *store_options(task, volume))["backups"]
    if any(f"{volume.name}@{row['name']}" == deleted for row in rows):
        raise Violation(f"the deleted backup {deleted} is still listed")
    check_backup(task, volume, *kept)


@operation()
def prune_backups(task: Task, volume: Volume) -> None:
    back_up(task, volume)
    newest = back_up(task, volume)
    task.command("backup", "prune", volume.name, "--keep", 1, *store_options(task, volume))
    task.command("backup", "verify", volume.name, *store_options(task, volume))
    _restore_as_new_volume(task, volume, *newest)


@operation()
def scheduled_backup(task: Task, volume: Volume) -> None:
    """The first runner is killed, usually while it runs the job."""
    world = task.world
    with Capture([volume]) as capture:
        with runner.running(world.cluster, world.threads, task.name("runner")) as first:
            task.command("backup", "schedule", volume.name, "--every", "1w", "--keep", 2,
                         *store_options(task, volume))
            world.threads.sleep(task.rng.uniform(0, 3))
            first.kill()
        with runner.running(world.cluster, world.threads, task.name("runner")):
            task.command("backup", "run", volume.name)
            task.retry(lambda: _require_idle_schedule(task, volume))
            name = task.query("volume", "show", volume.name)["lastBackup"]["name"]
    _drill(task, volume)
    task.command("backup", "unschedule", volume.name, done_if="NOT_FOUND")
    left = [row["name"] for row in task.query("snapshot", "list", volume.name)["snapshots"]
            if row["name"].startswith("backup-") and row["schedule"]]
    if left:
        raise Violation(f"the scheduled backup of {volume.name} left the snapshots {left}")
    rows = task.query("backup", "list", volume.name, *store_options(task, volume))["backups"]
    sizes = {row["name"]: row["size"] for row in rows}
    if name not in sizes:
        raise Violation(f"the last good backup {volume.name}@{name} is not in the store")
    _restore_as_new_volume(task, volume, f"{volume.name}@{name}",
                           capture.image(volume, sizes[name]))


# The cluster


@operation(volumes=0)
def drain(task: Task) -> None:
    server = task.rng.choice(SERVERS)
    task.command("server", "drain", server)
    task.await_healing()
    task.world.threads.sleep(2)  # the drain may never finish: a volume may have four mirrors
    task.command("server", "undrain", server)


@operation(volumes=0)
def rekey(task: Task) -> None:
    task.command("volume", "rekey", "--all", "--master-key", task.world.cluster.key_files[1])


@operation(volumes=0)
def transfer_leadership(task: Task) -> None:
    task.command("metadata", "transfer", task.rng.choice(PEERS))


def _random_size(task: Task, mebibytes: int) -> int:
    return task.rng.randrange(mebibytes) * MIB + task.rng.choice([0, 0, 512, 4096, 77312])


def key_options(task: Task, encrypted: bool) -> list[object]:
    return ["--master-key", task.world.cluster.key_files[0]] if encrypted else []


def _any_snapshot(task: Task, volume: Volume) -> str:
    return task.rng.choice(list(volume.snapshots)) if volume.snapshots else snapshot(task, volume)


def snapshots_named(task: Task, volume: Volume, prefix: str) -> list[Json]:
    rows = task.world.commands.attempt("snapshot", "list", volume.name)["snapshots"]
    return [row for row in rows if row["name"].startswith(prefix) and row["state"] == "taken"]


def _drill(task: Task, volume: Volume) -> None:
    """The first runner is killed during its drill. No fault may pass for a bad backup."""
    world = task.world

    def attempt() -> None:
        try:
            world.commands.attempt("backup", "drill", volume.name)
        except Unavailable as failure:
            if re.search("is damaged|is missing from|differs from|restore wrote", str(failure)):
                raise Violation(f"the drill of {volume.name} fails: {failure}") from None
            raise

    with runner.running(world.cluster, world.threads, task.name("runner")) as first:
        task.command("backup", "drill", volume.name, "--no-wait")
        world.threads.sleep(task.rng.uniform(0, 3))
        first.kill()
    with runner.running(world.cluster, world.threads, task.name("runner")):
        task.retry(attempt)


def _require_idle_schedule(task: Task, volume: Volume) -> None:
    """A repeated request may have caused one more run."""
    for row in task.world.commands.attempt("backup", "schedules")["schedules"]:
        if row["volumes"] == [volume.name] and row["state"] != "idle":
            raise Unavailable(f"the backup schedule of {volume.name} is {row['state']}")


def _diff(task: Task, volume: Volume, since: str, before: Image) -> None:
    name = snapshot(task, volume)
    runs = task.command("snapshot", "diff", since, f"{volume.name}@{name}")["runs"]
    check_diff(f"the diff from {since} to {volume.name}@{name}", before, volume.snapshots[name],
               [(run["offset"], run["length"], run["zero"]) for run in runs])


def _overwrite(task: Task, volume: Volume, image: Image, *words: object) -> None:
    """Runs a command that replaces the volume's content, and checks the snapshot that it keeps."""
    task.write(volume)
    failures = task.failures
    with Capture([volume]) as capture:
        answer = task.command(*words, "--force")  # the lease of the write may not have ended yet
    previous, repeated = capture.image(volume, volume.size), task.failures > failures
    volume.replace(image)
    if answer.get("before"):
        try:
            task.verify_snapshot(answer["before"], previous)
        except Violation:
            if not repeated:
                raise
            # An attempt that seemed to fail may have ended. The snapshot is never a mixture.
            task.verify_snapshot(answer["before"], volume.image.copy())
    elif not repeated:
        raise Violation(f"{words[0]} {words[1]} kept no snapshot of {volume.name}")


def _store_path(task: Task, store: str) -> pathlib.Path:
    path = task.world.scratch / store
    path.mkdir(exist_ok=True)
    return path


def store_options(task: Task, volume: Volume, store: str = STORE) -> list[object]:
    """Operations that damage backups use a store of their own, which is not registered."""
    if store == STORE and task.world.cluster.site.tls:
        return ["--store", STORE]
    if not volume.encrypted:
        return ["--store", _store_path(task, store)]
    key = task.world.scratch / f"{volume.name}.key"
    key.touch(0o600)
    key.write_text("A" * 43 + "=\n")
    return ["--store", _store_path(task, store), "--key", key]


def _packs(task: Task, volume: Volume, store: str, pattern: str) -> list[pathlib.Path]:
    return list((_store_path(task, store) / volume.name / "packs").glob(pattern))


def back_up(task: Task, volume: Volume, source: str | None = None, store: str = STORE,
            full: bool = False) -> tuple[str, Image]:
    """Backs up a snapshot, or else the live volume. Returns the backup's full name and content."""
    with Capture([volume]) as capture:
        row = task.command("backup", "create", f"{volume.name}@{source}" if source else volume.name,
                           *["--full"] * full, *store_options(task, volume, store))["backups"][-1]
    return (f"{volume.name}@{row['name']}",
            volume.snapshots[source] if source else capture.image(volume, row["size"]))


def check_backup(task: Task, volume: Volume, backup: str, image: Image,
                 store: str = STORE) -> None:
    """Restores a backup to a file, and compares it."""
    file = task.world.scratch / f"{volume.name}.restored"
    task.command("backup", "restore", backup, "--to-file", file,
                 *store_options(task, volume, store), cleanup=lambda: file.unlink(missing_ok=True))
    data = file.read_bytes()
    file.unlink()
    if len(data) != image.size:
        raise Violation(f"the image file of {backup} has {len(data)} bytes, not {image.size}")
    image.observe(f"the image file of {backup}", 0, data)
    task.world.journal.count("outcomes", "bytes compared", image.size)


def _restore_as_new_volume(task: Task, volume: Volume, backup: str, image: Image) -> None:
    """Repeating the command finishes a partial volume, so one that is refused must be whole."""
    name = task.name("v")
    task.command("backup", "restore", backup, "--to", name, "--mirrors", task.rng.choice([2, 3]),
                 *key_options(task, volume.encrypted), *store_options(task, volume),
                 done_if="ALREADY_EXISTS")
    task.verify(task.add(name, image.copy(), volume.encrypted))
