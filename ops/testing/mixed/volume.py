"""The model of a volume that one client uses, possibly over several connections.

- A change without a successful reply may or may not have happened, until its sectors are read.
- An acknowledged change may be lost only in a power cut, and only if no flush covered it (P4).
- After such a loss a flush fails before one succeeds (P5).
"""

import dataclasses
import itertools
import threading
from collections.abc import Callable

from .content import SECTOR
from .errors import Violation
from .image import NONE, Image, matching

_CLOCK = itertools.count(1)  # orders the requests and replies of all volumes


@dataclasses.dataclass(eq=False)
class Change:
    """A write, write of zeros, zero or trim. The time of a write's request is its tag."""
    kind: str
    sectors: range
    fua: bool = False
    requested: int = dataclasses.field(default_factory=lambda: next(_CLOCK))
    acknowledged: int | None = None

    @property
    def tag(self) -> int:
        return self.requested if self.kind == "write" else 0


class Volume:
    """All methods may be called from any thread."""

    def __init__(self, name: str, image: Image, encrypted: bool = False) -> None:
        self.name, self.encrypted = name, encrypted
        self.subsystem: str | None = None  # if set, clients reach the volume only over NVMe
        self.image = image  # has the new size as soon as growth is requested
        self.size = image.size  # changes when growth is confirmed
        self.snapshots: dict[str, Image] = {}  # oldest first
        self.power_may_fail = False
        self.lock = threading.RLock()
        self.in_flight: list[Change] = []
        self.listeners: list[Callable[["Volume", Change], None]] = []
        self._unflushed: dict[int, frozenset[int]] = {}  # old tags that a power cut may restore
        self._unreported_loss: int | None = None  # a reverted sector, until a flush fails

    def request(self, kind: str, sectors: range, fua: bool = False) -> Change:
        with self.lock:
            change = Change(kind, sectors, fua)
            self.in_flight.append(change)
            for listener in self.listeners:
                listener(self, change)
            return change

    def acknowledge(self, change: Change) -> None:
        with self.lock:
            change.acknowledged = next(_CLOCK)
            self.in_flight.remove(change)
            for sector in change.sectors:
                if change.fua:
                    self._unflushed.pop(sector, None)
                else:
                    self._remember(sector)
            self.image.put(change.sectors, change.tag)

    def fail(self, change: Change) -> None:
        with self.lock:
            self.in_flight.remove(change)
            self.image.allow(change.sectors, frozenset([change.tag]))

    def flush_succeeded(self, source: str) -> None:
        with self.lock:
            if self._unreported_loss is not None:
                raise Violation(f"{source}: an acknowledged write to sector "
                                f"{self._unreported_loss} is lost, but the next flush succeeded")
            self._unflushed.clear()

    def flush_failed(self) -> None:
        """The client has to assume that its unflushed changes are lost."""
        with self.lock:
            self.allow_losses(self.image, self._unflushed)
            self._unreported_loss = None

    def observe(self, source: str, first: int, data: bytes) -> int:
        """Checks what was read; returns the number of sectors that a power cut has reverted."""
        with self.lock:
            for sector in self.image.uncertain(range(first, first + len(data) // SECTOR)):
                self._remember(sector)  # what is read now need not be durable yet
            lost = 0
            if self.power_may_fail:
                for sector, found in self.image.differences(first, data).items():
                    if matching(self.image.alternatives.get(sector, NONE), sector, found) is None:
                        tag = matching(self._unflushed.get(sector, NONE), sector, found)
                        if tag is not None:
                            self.image.put(range(sector, sector + 1), tag)
                            self._unreported_loss = sector
                            lost += 1
            self.image.observe(source, first, data)
            return lost

    def replace(self, image: Image) -> None:
        """A command has overwritten and flushed the whole volume."""
        with self.lock:
            self.image = image.copy(self.size)
            self._unflushed.clear()
            self._unreported_loss = None

    def unflushed(self) -> dict[int, frozenset[int]]:
        with self.lock:
            return dict(self._unflushed)

    def allow_losses(self, image: Image, unflushed: dict[int, frozenset[int]]) -> None:
        if self.power_may_fail:
            for sector, tags in unflushed.items():
                image.allow([sector], tags)

    def _remember(self, sector: int) -> None:
        self._unflushed[sector] = self._unflushed.get(sector, NONE) | self.image.possible(sector)
