"""The model of a snapshot or backup that is taken while clients write.

It contains every change acknowledged before the command, and none requested after it. If it
contains a change made during the command, it contains all earlier ones, across a whole group.
"""

from collections.abc import Mapping, Sequence

from .errors import Violation
from .image import Image
from .volume import Change, Volume


class Capture:
    """A context manager that records the changes made while the command runs."""

    def __init__(self, volumes: Sequence[Volume]) -> None:
        self._volumes = volumes
        self._images: dict[Volume, Image] = {}
        self._least_size: dict[Volume, int] = {}
        self._unflushed: dict[Volume, dict[int, frozenset[int]]] = {}
        self._changes: dict[Volume, list[Change]] = {}

    def __enter__(self) -> "Capture":
        for volume in self._volumes:
            with volume.lock:
                self._images[volume] = volume.image.copy()
                self._least_size[volume] = volume.size
                self._unflushed[volume] = volume.unflushed()
                self._changes[volume] = list(volume.in_flight)
                volume.listeners.append(self._requested)
        return self

    def __exit__(self, *_: object) -> None:
        for volume in self._volumes:
            with volume.lock:
                volume.listeners.remove(self._requested)

    def _requested(self, volume: Volume, change: Change) -> None:
        self._changes[volume].append(change)

    def image(self, volume: Volume, size: int) -> Image:
        """Returns the allowed contents of this volume's snapshot, given its reported size."""
        with volume.lock:
            if not self._least_size[volume] <= size <= volume.image.size:
                raise Violation(f"a snapshot of {volume.name} has {size} bytes, not "
                                f"{self._least_size[volume]} to {volume.image.size}")
            image = self._images[volume].copy(volume.image.size)
            for change in self._changes[volume]:
                image.allow(change.sectors, frozenset([change.tag]))
            volume.allow_losses(image, self._unflushed[volume])
            return image.copy(size)

    def check_order(self, name: str, images: Mapping[Volume, Image]) -> None:
        """Checks that the images, which must be fully read, show a single point in time."""
        if any(volume.power_may_fail for volume in images):
            return
        present, missing = [], []
        for volume, image in images.items():
            changes = self._changes[volume]
            for index, change in enumerate(changes):
                held = set(image.tags[change.sectors.start:change.sectors.stop])
                if change.tag and change.tag in held:
                    present.append(change.requested)
                if change.acknowledged and held - {later.tag for later in changes[index:]}:
                    missing.append(change.acknowledged)
        if present and missing and min(missing) < max(present):
            raise Violation(f"snapshot {name} of {[volume.name for volume in images]} holds write "
                            f"{max(present)}, but lacks a change acknowledged at {min(missing)}")
