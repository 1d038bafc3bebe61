"""The allowed contents of each sector of a volume, snapshot or backup."""

import itertools
from collections.abc import Iterable

from .content import SECTOR, content, describe
from .errors import Violation

NONE: frozenset[int] = frozenset()


class Image:
    """One expected tag for each sector, and alternatives where an outcome is unknown."""

    def __init__(self, size: int) -> None:
        self.tags = [0] * (size // SECTOR)
        self.alternatives: dict[int, frozenset[int]] = {}

    @property
    def size(self) -> int:
        return len(self.tags) * SECTOR

    def copy(self, size: int | None = None) -> "Image":
        """Returns a copy, truncated or extended with zeros to the given size."""
        other = Image(0)
        other.tags = self.tags[:None if size is None else size // SECTOR]
        other.alternatives = {sector: tags for sector, tags in self.alternatives.items()
                              if sector < len(other.tags)}
        other.grow(size or 0)
        return other

    def grow(self, size: int) -> None:
        self.tags.extend([0] * (size // SECTOR - len(self.tags)))

    def possible(self, sector: int) -> frozenset[int]:
        return self.alternatives.get(sector, NONE) | {self.tags[sector]}

    def put(self, sectors: range, tag: int) -> None:
        """Records that the sectors must hold this tag."""
        self.tags[sectors.start:sectors.stop] = [tag] * len(sectors)
        for sector in self.uncertain(sectors):
            del self.alternatives[sector]

    def allow(self, sectors: Iterable[int], tags: frozenset[int]) -> None:
        """Records that the sectors may also hold one of these tags."""
        for sector in sectors:
            self.alternatives[sector] = self.alternatives.get(sector, NONE) | tags

    def uncertain(self, sectors: range) -> list[int]:
        return [sector for sector in sectors if sector in self.alternatives] \
            if self.alternatives else []

    def render(self, sectors: range) -> bytes:
        parts, start = [], sectors.start
        for tag, run in itertools.groupby(self.tags[sectors.start:sectors.stop]):
            end = start + len(list(run))
            parts.append(content(tag, range(start, end)))
            start = end
        return b"".join(parts)

    def differences(self, first: int, data: bytes) -> dict[int, bytes]:
        """Returns the sectors of the data that do not hold their expected tag."""
        expected = self.render(range(first, first + len(data) // SECTOR))
        if data == expected:
            return {}
        return {first + at // SECTOR: data[at:at + SECTOR] for at in range(0, len(data), SECTOR)
                if data[at:at + SECTOR] != expected[at:at + SECTOR]}

    def observe(self, source: str, first: int, data: bytes) -> None:
        """Checks data that was read. Later reads of these sectors must return the same data."""
        wrong = {}
        for sector, found in self.differences(first, data).items():
            tag = matching(self.alternatives.get(sector, NONE), sector, found)
            if tag is None:
                wrong[sector] = found
            else:
                self.tags[sector] = tag
        if wrong:
            sector = min(wrong)
            allowed = sorted(self.possible(sector)) if sector < len(self.tags) else []
            raise Violation(f"{source}: {len(wrong)} wrong sectors from {sector} to {max(wrong)}; "
                            f"the first holds {describe(wrong[sector], sector)}, not one of the "
                            f"writes {allowed} (0: zeros)")
        for sector in self.uncertain(range(first, first + len(data) // SECTOR)):
            del self.alternatives[sector]


def matching(tags: Iterable[int], sector: int, found: bytes) -> int | None:
    """Returns the tag, if any, whose content in this sector equals `found`."""
    return next((tag for tag in tags if content(tag, range(sector, sector + 1)) == found), None)


def check_diff(source: str, before: Image, after: Image,
               runs: Iterable[tuple[int, int, bool]]) -> None:
    """Applying the runs (offset, length, zero) of a diff to one image must give the other."""
    patched = before.copy(after.size)
    for offset, length, zero in runs:
        sectors = range(offset // SECTOR, min((offset + length) // SECTOR, len(after.tags)))
        patched.tags[sectors.start:sectors.stop] = \
            [0] * len(sectors) if zero else after.tags[sectors.start:sectors.stop]
    wrong = [sector for sector, tag in enumerate(after.tags) if patched.tags[sector] != tag]
    if wrong:
        raise Violation(f"{source} misses {len(wrong)} changed sectors from {wrong[0]} to "
                        f"{wrong[-1]}")
