"""A formatted volume of 4 TiB. Its model and its checks cost only its data."""

import contextlib
import errno
import itertools
import os
import pathlib
import threading
from collections.abc import Iterator

from ..harness.processes import run
from .cluster import SERVERS, STORE
from .connection import Connection, any_server
from .content import MIB, SECTOR
from .errors import Unavailable, Violation
from .task import Task
from .volume import Change

NAME, SIZE, EXTENT, BLOCK = "large", 4 << 40, 16 << 30, 4096
LONGEST_REQUEST = 2 << 30
MAX_DATA = 256 * MIB  # far more than a run keeps

Blocks = dict[int, bytes]  # by offset, without those that hold only zeros


class LargeVolume:
    """Each change is repeated until it is flushed, so the model allows only one content."""

    def __init__(self, task: Task) -> None:
        self._task, self._world = task, task.world
        self._blocks: Blocks = {}
        self._snapshots: list[tuple[str, Blocks]] = []
        self._rounds = itertools.count()
        self._store = STORE if self._world.cluster.site.tls else self._world.scratch / STORE

    def format(self) -> None:
        """Discards everything as mkfs.ext4 does, and writes the blocks that it gives a file."""
        file = self._world.scratch / "large.ext4"
        run("mkfs.ext4", "-q", "-T", "largefile4", "-O", "sparse_super2,^resize_inode",
            "-E", "lazy_itable_init,lazy_journal_init", file, f"{SIZE >> 10}k")
        self._task.command("volume", "create", NAME, "--size", SIZE, "--mirrors", 2,
                           done_if="ALREADY_EXISTS")
        self._change(range(SIZE), _read_and_delete(file))

    @contextlib.contextmanager
    def in_use(self) -> Iterator[None]:
        """Changes the volume and takes snapshots during the body, and then backs one up."""
        finished = threading.Event()

        def use() -> None:
            self._round()
            while not finished.wait(1):
                self._round()
        thread = self._world.threads.start(use)
        yield
        finished.set()
        self._world.threads.join([thread])
        self._task.command("backup", "create", self._snapshots[-1][0], "--store", self._store)
        self._verify(NAME, self._blocks)

    def check_backup(self) -> None:
        backup, blocks = self._snapshots[-1]
        self._task.command("backup", "restore", backup, "--to", "restored", "--mirrors", 1,
                           "--store", self._store, done_if="ALREADY_EXISTS")
        self._verify("restored", blocks)
        self._task.command("volume", "delete", "restored", "--force", "--purge",
                           done_if="NOT_FOUND")

    def check_devices(self) -> None:
        """Compares every in-sync mirror with the model. The servers must be stopped."""
        view, file = self._task.query("volume", "show", NAME), self._world.scratch / "large.export"
        indexes = {extent["id"]: extent["index"] for extent in view["extents"]}
        for server in SERVERS:
            held = {indexes[mirror["extent"]] for mirror in view["mirrors"]
                    if mirror["server"] == server and mirror["inSync"]}
            if held:
                self._world.commands.report("device", "export", self._world.cluster.device(server),
                                            "--volume", NAME, "--to", file)
                found, expected = ({at: data for at, data in blocks.items() if at // EXTENT in held}
                                   for blocks in (_read_and_delete(file), self._blocks))
                _compare(f"{NAME} on the device of {server}", found, expected)

    def _round(self) -> None:
        """The trim starts at or after a written block. Some writes go to the ends of extents."""
        task, rng = self._task, self._task.rng
        start = rng.choice(sorted(self._blocks)) + rng.choice([0, BLOCK])
        offsets = [rng.randrange(0, SIZE, step) for step in (BLOCK, MIB, EXTENT) * 3]
        self._change(range(start, min(SIZE, start + (BLOCK << rng.randrange(29)))),
                     {(at - back) % SIZE: rng.randbytes(BLOCK)
                      for at in offsets for back in (0, BLOCK)})
        self._snapshots.append((task.retry(self._take_snapshot), dict(self._blocks)))
        if len(self._snapshots) > 2:
            export, blocks = self._snapshots.pop(0)
            self._verify(export, blocks)
            task.command("snapshot", "delete", export, done_if="NOT_FOUND")

    def _take_snapshot(self) -> str:
        export = f"{NAME}@round-{next(self._rounds)}"
        self._world.commands.attempt("snapshot", "create", export)
        return export

    def _change(self, trimmed: range, written: Blocks) -> None:
        def attempt() -> None:
            with self._connect(NAME) as connection:
                for sectors in _requests(trimmed):
                    if error := connection.reply(connection.send(Change("trim", sectors))):
                        raise Unavailable(f"{connection.name}: trim: {error}")
                for offset, data in written.items():
                    connection.write(offset, data)
                if error := connection.flush():
                    raise Unavailable(f"{connection.name}: flush: {error}")
        self._world.journal.note(f" {NAME}: trim of {trimmed}, writes at {list(written)}")
        self._task.retry(attempt)
        self._blocks = {at: data for at, data in self._blocks.items() if at not in trimmed}
        self._blocks |= written

    def _verify(self, export: str, expected: Blocks) -> None:
        def attempt() -> None:
            with self._connect(export) as connection:
                _compare(connection.name, _read_data(connection), expected)
        self._task.retry(attempt)
        self._world.journal.count("outcomes", "large volumes and snapshots compared")

    def _connect(self, export: str) -> Connection:
        return self._world.connect(any_server(self._task.rng), export)


def _requests(offsets: range) -> Iterator[range]:
    for start in offsets[::LONGEST_REQUEST]:
        yield range(start // SECTOR, min(start + LONGEST_REQUEST, offsets.stop) // SECTOR)


def _read_data(connection: Connection) -> Blocks:
    """Reads everything that block status does not report as zeros."""
    blocks: Blocks = {}
    start = read = 0
    while start < SIZE // SECTOR:
        asked = next(_requests(range(start * SECTOR, SIZE)))
        for sectors, zeros in connection.block_status(asked):
            start = sectors.stop
            if not zeros:
                read += len(sectors) * SECTOR
                if read > MAX_DATA:
                    raise Violation(f"{connection.name} reports more than {MAX_DATA} bytes of data")
                blocks |= _split(sectors.start * SECTOR, connection.read(sectors))
    return blocks


def _read_and_delete(path: pathlib.Path) -> Blocks:
    blocks: Blocks = {}
    with path.open("rb") as file:
        path.unlink()
        end = 0
        while True:
            try:
                start = os.lseek(file.fileno(), end, os.SEEK_DATA)
            except OSError as failure:
                if failure.errno != errno.ENXIO:
                    raise
                return blocks
            end = os.lseek(file.fileno(), start, os.SEEK_HOLE)
            blocks |= _split(start, os.pread(file.fileno(), end - start, start))


def _split(offset: int, data: bytes) -> Blocks:
    return {offset + at: block for at in range(0, len(data), BLOCK)
            if (block := data[at:at + BLOCK]) != bytes(BLOCK)}


def _compare(source: str, found: Blocks, expected: Blocks) -> None:
    wrong = sorted(at for at in found | expected if found.get(at) != expected.get(at))
    if wrong:
        raise Violation(f"{source}: {len(wrong)} blocks are wrong, at the offsets {wrong[:8]}")
