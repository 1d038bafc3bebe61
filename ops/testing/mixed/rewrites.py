"""Operations that kill a revert, restore or import halfway, and then finish or undo it."""

import functools
import pathlib
import time
from collections.abc import Callable, Sequence

from . import operations
from .connection import any_server
from .content import MIB
from .errors import Unavailable, Violation
from .image import Image
from .nvme_path import HOST_NQN
from .operations import operation
from .task import Task
from .volume import Volume

VOLUME_BYTES = 8 * MIB
LOWEST_BANDWIDTH = 8 * MIB


@operation(volumes=0)
def interrupt_revert(task: Task) -> None:
    volume = _create(task)
    name = operations.snapshot(task, volume)
    _overwrite(task, volume, volume.snapshots[name], "snapshot", "revert", f"{volume.name}@{name}")


@operation(volumes=0)
def interrupt_import(task: Task) -> None:
    volume = _create(task)
    image, file = volume.image.copy(), task.world.scratch / task.name("image")
    file.write_bytes(image.render(range(len(image.tags))))
    task.command("volume", "set", volume.name, "--bandwidth", LOWEST_BANDWIDTH)
    _overwrite(task, volume, image, "volume", "import", volume.name, file)
    file.unlink()


@operation(volumes=0)
def interrupt_restore(task: Task) -> None:
    volume = _create(task)
    backup, image = operations.back_up(task, volume)
    store = operations.store_options(task, volume)
    _overwrite(task, volume, image, "backup", "restore", backup, "--to", volume.name,
               "--overwrite", *store)
    task.command("backup", "delete", backup, "--yes", *store, done_if="NOT_FOUND")  # unless held


@operation(volumes=0)
def interrupt_restore_as_new_volume(task: Task) -> None:
    """The new volume replaces a deleted one, so it must get its settings and labels."""
    source, name = _create(task), task.name("v")
    task.command("volume", "set", source.name, "--iops", 5000)
    task.command("volume", "label", source.name, f"saved={source.name}")
    saved = task.query("volume", "show", source.name)
    backup, image = operations.back_up(task, source)
    store = operations.store_options(task, source)
    words = ["backup", "restore", backup, "--to", name, "--mirrors", 2,
             *operations.key_options(task, source.encrypted), *store]
    operations.delete(task, source)

    def exists() -> bool:
        return any(row["name"] == name for row in task.query("volume", "list")["volumes"])

    def delete() -> None:
        if exists():
            task.world.commands.attempt("volume", "delete", name, "--force", "--purge")

    _interrupt(task, name, words, reset=delete)
    _check_refusals(task, name, store)
    if not _end(task, name, words):
        if exists():
            raise Violation(f"{name} still exists after its restore was undone")
        task.command(*words, done_if="ALREADY_EXISTS")
    shown = task.query("volume", "show", name)
    for field in ("labels", "limits", "extentSize"):
        if shown.get(field) != saved[field]:
            raise Violation(f"{name} has the {field} {shown.get(field)}, not {saved[field]}")
    restored = task.add(name, image.copy(), source.encrypted)
    task.verify(restored)
    operations.delete(task, restored)


def is_recorded(task: Task, name: str) -> bool:
    """Whether the volume has a rewrite that has not ended."""
    return any(row["volume"] == name for row in task.query("rewrite", "list")["rewrites"])


def _create(task: Task) -> Volume:
    volume = operations.create_with(task, VOLUME_BYTES, task.rng.choice([2, 64]) * MIB, mirrors=2,
                                    encrypted=task.rng.random() < 0.5)
    task.fill(volume)
    return volume


def _overwrite(task: Task, volume: Volume, image: Image, *command: object) -> None:
    """The previous content differs from the image in every sector. Deletes the volume."""
    words = [*command, "--force"]  # the lease of the last write may not have ended yet
    task.fill(volume)
    _interrupt(task, volume.name, words, reset=functools.partial(task.fill, volume))
    _check_refusals(task, volume.name, operations.store_options(task, volume))
    if _end(task, volume.name, words):
        volume.replace(image)
    task.verify(volume)
    for name, snapshot in volume.snapshots.items():
        task.verify_snapshot(f"{volume.name}@{name}", snapshot)
    operations.delete(task, volume)


def _interrupt(task: Task, name: str, words: Sequence[object], reset: Callable[[], None]) -> None:
    """Leaves a rewrite that has not ended.

    If the command has failed before its start or has reached its end, `reset` prepares another try.
    """
    halfway = _has_imported_half if "import" in words else _has_sent_half

    def attempt() -> None:
        try:
            task.world.commands.attempt(*words, kill_when=halfway)
            outcome = "it ended"
        except Unavailable as failure:
            outcome = str(failure)
        task.await_healing()
        if not is_recorded(task, name):
            raise Unavailable(f"no rewrite of {name} is left: {outcome}")

    task.retry(attempt, reset)


def _has_sent_half(pid: int) -> bool:
    """Leaves out what was written to files, such as unpacked native libraries."""
    lines = pathlib.Path(f"/proc/{pid}/io").read_text().splitlines()
    counters = dict(line.split(": ") for line in lines)
    return int(counters["wchar"]) - int(counters["write_bytes"]) >= VOLUME_BYTES // 2


def _has_imported_half(pid: int) -> bool:
    """The kernel does not count what qemu-img sends, so this relies on the bandwidth limit."""
    children = [child for file in pathlib.Path(f"/proc/{pid}/task").glob("*/children")
                for child in file.read_text().split()]
    if any(b"\0nbd" in pathlib.Path(f"/proc/{child}/cmdline").read_bytes() for child in children):
        time.sleep(VOLUME_BYTES / 2 / LOWEST_BANDWIDTH)
        return True
    time.sleep(0.05)
    return False


def _check_refusals(task: Task, name: str, store: Sequence[object]) -> None:
    refused = functools.partial(task.require_refusal, reason="is being rewritten")
    refused("snapshot", "create", f"{name}@refused")
    refused("volume", "publish", name, "--host", HOST_NQN)
    refused("backup", "create", name, *store)
    try:
        with task.world.connect(any_server(task.rng), name, timeout=5) as connection:
            connection.read(range(1))
    except Unavailable:
        return
    raise Violation(f"{connection.name} is served, although its rewrite has not ended")


def _end(task: Task, name: str, words: Sequence[object]) -> bool:
    """Ends the rewrite in one of three ways. Returns True if it was finished, and not undone."""
    way = task.rng.choice(["undo", "undo", "finish", "repeat"])
    task.world.journal.note(f"  {way} the rewrite of {name}", show=True)
    if way == "repeat":
        task.command(*words, done_if="ALREADY_EXISTS")
    else:
        task.command("rewrite", way, name, done_if="NOT_FOUND")
    if is_recorded(task, name):
        raise Violation(f"the rewrite of {name} is still listed after '{way}'")
    return way != "undo"
