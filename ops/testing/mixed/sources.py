"""Operations that use a volume during its instant restore or live import, and kill its runner."""

from collections.abc import Sequence

from ..harness.processes import Process
from . import operations, runner
from .content import MIB
from .image import Image
from .operations import operation
from .task import Task
from .volume import Volume

VOLUME_BYTES = 8 * MIB
SOURCE_BYTES_PER_SECOND = MIB


@operation(volumes=0)
def restore_instantly(task: Task) -> None:
    saved, name = _create(task), task.name("v")
    backup, image = operations.back_up(task, saved)
    store = operations.store_options(task, saved)
    _use_during_copy(task, name, image, saved.encrypted,
                     ["backup", "restore", backup, "--to", name, "--instant", *store])
    task.command("backup", "delete", backup, "--yes", *store, done_if="NOT_FOUND")  # unless held
    operations.delete(task, saved)


@operation(volumes=0)
def import_live(task: Task) -> None:
    saved, name = _create(task), task.name("v")
    image, file = saved.image.copy(), task.world.scratch / task.name("image")
    socket = file.with_suffix(".sock")
    file.write_bytes(image.render(range(len(image.tags))))
    operations.delete(task, saved)
    with Process(["qemu-nbd", "--read-only", "--persistent", "--shared=8", f"--socket={socket}",
                  f"--object=throttle-group,id=slow,x-bps-read={SOURCE_BYTES_PER_SECOND}",
                  "--image-opts", "driver=throttle,throttle-group=slow,file.driver=raw,"
                  f"file.file.driver=file,file.file.filename={file}"],
                 file.with_suffix(".log"), env=None) as server:
        server.runs_until("it listens", socket.exists)
        _use_during_copy(task, name, image, saved.encrypted,
                         ["volume", "import", name, f"nbd+unix:///?socket={socket}", "--live"])
    file.unlink()


def _create(task: Task) -> Volume:
    volume = operations.create_with(task, VOLUME_BYTES, task.rng.choice([2, 64]) * MIB, mirrors=2,
                                    encrypted=task.rng.random() < 0.5)
    task.fill(volume)
    return volume


def _use_during_copy(task: Task, name: str, image: Image, encrypted: bool,
                     start: Sequence[object]) -> None:
    """Checks the volume during the copy and without its source, and deletes it."""
    cluster, threads = task.world.cluster, task.world.threads
    with runner.running(cluster, threads, task.name("r")) as first:
        task.command(*start, "--mirrors", 2, *operations.key_options(task, encrypted),
                     done_if="ALREADY_EXISTS")
        volume = task.add(name, image.copy(), encrypted)
        task.write(volume)
        first.kill()
    with runner.running(cluster, threads, task.name("r")):
        task.write(volume)
        task.verify(volume)
        task.await_healing()
        threads.require(lambda: not _has_source(task, name), f"the copy of {name} does not end")
    task.verify(volume)
    operations.delete(task, volume)


def _has_source(task: Task, name: str) -> bool:
    return any(row["volume"] == name for row in task.query("source", "list")["sources"])
