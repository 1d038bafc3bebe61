"""Random I/O on one volume, checked against its model."""

import random
import time
from collections.abc import Callable, Iterable

from ..harness.sites import Credentials
from .cluster import SERVERS
from .connection import Connection, any_server
from .content import MIB, SECTOR
from .errors import Unavailable, Violation
from .journal import Journal
from .nvme_host import NvmeHost
from .volume import Change, Volume

CHANGES = {"write": 6, "zero": 1, "trim": 1, "write of zeros": 1}  # with their weights
REQUESTS = [*CHANGES, "fua", "flush", "read", "block status"]

Link = Connection | NvmeHost


class Client:
    """Used by one thread at a time. A volume has one client at a time."""

    def __init__(self, volume: Volume, credentials: Credentials, journal: Journal,
                 rng: random.Random, export: str | None = None) -> None:
        self.volume, self._journal, self._rng = volume, journal, rng
        self._credentials, self._export = credentials, export or volume.name
        self._connections: list[Link] = []
        self.batches = self.changes_without_space = 0

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.detach()

    def attach(self, server: str | None = None, timeout: float = 60) -> None:
        self.detach()
        subsystem = self.volume.subsystem
        for _ in range(1 if server or subsystem else self._rng.choice([1, 1, 2])):
            least, servers = self.volume.size, [server] if server else any_server(self._rng)
            connection: Link = (
                NvmeHost(self._credentials, servers, self.volume.name, subsystem,
                         self._journal, self._rng, timeout)
                if subsystem else Connection(self._credentials, servers, self._export, timeout))
            self._connections.append(connection)
            if not least <= connection.size <= self.volume.image.size:
                raise Violation(f"{connection.name} has {connection.size} bytes, not {least}")

    def detach(self) -> None:
        """Closes all connections. Only then does the next attachment fence their requests."""
        while self._connections:
            self._connections.pop().close()

    def run(self, keep_going: Callable[[], bool]) -> None:
        flush_share = self._rng.choice([0.02, 0.1, 0.25])
        with self:
            while keep_going():
                try:
                    self._random_request(flush_share)
                    time.sleep(0.06)
                except Unavailable as failure:
                    self._journal.note(f"client: {failure}")
                    self._journal.count("outcomes", "connections lost or refused")
                    self.detach()
                    time.sleep(0.3)

    def write_everywhere(self) -> None:
        """Changes a few sectors in each eighth of the volume, and its last sector."""
        connection = self._connection()
        end = connection.size // SECTOR
        starts = [end * part // 8 + self._rng.randrange(end // 16) for part in range(8)]
        ranges = [range(start, start + self._rng.randrange(1, end // 16)) for start in starts]
        if not self._change(connection, [("write", sectors, False)
                                         for sectors in [*ranges, range(end - 1, end)]]):
            raise Unavailable(f"{connection.name}: no space")

    def write_mebibytes(self, offsets: Iterable[int], skip: int = 0) -> None:
        """Writes all but the first `skip` bytes of each. Ends each with a small write, because a
        device counts an extent's last write twice."""
        connection = self._connection()
        for offset in offsets:
            sectors = range((offset + skip) // SECTOR, min(offset + MIB, connection.size) // SECTOR)
            for part in filter(None, (sectors[:-8], sectors[-8:])):
                if not self._change(connection, [("write", part, False)]):
                    raise Unavailable(f"{connection.name}: no space")

    def write_blocks_in_random_order(self) -> None:
        """Writes every block of 4 KiB once."""
        connection, length = self._connection(), 4096 // SECTOR
        starts = list(range(0, connection.size // SECTOR, length))
        self._rng.shuffle(starts)
        for first in range(0, len(starts), 32):
            if not self._change(connection, [("write", range(start, start + length), False)
                                             for start in starts[first:first + 32]]):
                raise Unavailable(f"{connection.name}: no space")

    def flush(self) -> None:
        """Flushes again after a report of a loss. Each NVMe path may report it once."""
        connection = self._connection()
        attempts = 1 + (len(SERVERS) if self.volume.subsystem else 1)
        if not any(self._flush(connection) for _ in range(attempts)):
            raise Unavailable(f"{connection.name}: {attempts} flushes failed")

    def read_everything(self) -> None:
        connection = self._connection()
        everything = range(connection.size // SECTOR)
        for start in everything[::MIB // SECTOR]:
            self._read(connection, everything[start:start + MIB // SECTOR])
        self._block_status(connection, everything)

    def _connection(self) -> Link:
        if not self._connections:
            self.attach()
        return self._rng.choice(self._connections)

    def _random_request(self, flush_share: float) -> None:
        rng, connection = self._rng, self._connection()
        kind = "flush" if rng.random() < flush_share else rng.choices(
            ["small", "large", "read", "status", "detach"], [20, 2, 8, 2, 1])[0]
        if kind == "flush":
            self._flush(connection)
        elif kind == "read":
            self._read(connection, self._place(connection, MIB))
        elif kind == "status":
            self._block_status(connection, self._place(connection, 4 * MIB))
        elif kind == "detach":
            self.detach()
        else:
            batch: list[tuple[str, range, bool]] = []
            for _ in range(rng.randrange(1, 8) if kind == "small" else 1):
                new = self._place(connection, 32 << 10 if kind == "small" else 2 * MIB)
                if all(new.stop <= old.start or old.stop <= new.start for _, old, _ in batch):
                    change = rng.choices(list(CHANGES), list(CHANGES.values()))[0]
                    has_fua = change != "trim" or not self.volume.subsystem
                    batch.append((change, new, rng.random() < 0.03 and has_fua))
            self._change(connection, batch)

    def _place(self, connection: Link, longest: int) -> range:
        """Picks a random range, biased to extent and volume ends. Half are block-aligned."""
        rng, end = self._rng, connection.size // SECTOR
        count = min(end, round((longest // SECTOR) ** rng.random()))
        boundary = rng.choice([end, rng.randrange(0, end, MIB // SECTOR)])
        start = rng.randrange(end) if rng.random() < 0.7 else boundary - rng.randrange(count + 1)
        if rng.random() < 0.5:
            start, count = start & ~7, min(end, count + 7 & ~7)
        start = max(0, min(start, end - count))
        return range(start, start + count)

    def _change(self, connection: Link, batch: list[tuple[str, range, bool]]) -> bool:
        """Sends disjoint changes concurrently. Returns False if any fails with ENOSPC."""
        changes = [self.volume.request(*wanted) for wanted in batch]
        errors: dict[Change, str | None] = {}
        try:
            cookies = [connection.send(change, self._rng.random() < 0.5) for change in changes]
            for change, cookie in zip(changes, cookies):
                errors[change] = error = connection.reply(cookie)
                if error is None:
                    self.volume.acknowledge(change)
                    self._journal.count("requests", change.kind)
                    self._journal.count("requests", "fua", change.fua)
                elif error == "ENOSPC":
                    self.changes_without_space += 1
                else:
                    raise Unavailable(f"{connection.name}: {change.kind}: {error}")
        finally:
            for change in changes:
                outcome = change.acknowledged or errors.get(change, "no reply")
                self._journal.note(f" {connection.name}: {change.kind} {change.requested} at "
                                   f"{change.sectors.start}+{len(change.sectors)}"
                                   f"{' fua' * change.fua}: {outcome}")
                if not change.acknowledged:
                    self.volume.fail(change)
                    self._journal.count("outcomes", f"changes with {outcome}")
        self.batches += 1
        return not any(errors.values())

    def _flush(self, connection: Link) -> bool:
        error: str | None = "no reply"
        try:
            error = connection.flush()
        finally:
            self._journal.note(f" {connection.name}: flush: {error or 'done'}")
            if error:
                self.volume.flush_failed()
                self._journal.count("outcomes", f"flushes with {error}")
        if not error:
            self.volume.flush_succeeded(connection.name)
            self._journal.count("requests", "flush")
        return not error

    def _read(self, connection: Link, sectors: range) -> None:
        self._observe(connection.name, sectors, connection.read(sectors))
        self._journal.count("requests", "read")

    def _block_status(self, connection: Link, sectors: range) -> None:
        if isinstance(connection, NvmeHost):  # NVMe has no such request
            return
        for zeros in connection.zero_ranges(sectors):
            self._observe(f"{connection.name} (block status)", zeros, bytes(len(zeros) * SECTOR))
        self._journal.count("requests", "block status")

    def _observe(self, source: str, sectors: range, data: bytes) -> None:
        lost = self.volume.observe(source, sectors.start, data)
        self._journal.count("outcomes", "sectors reverted by a power cut", lost)
        self._journal.count("outcomes", "bytes compared", len(data))
