"""The history file of a run, and its event counters."""

import collections
import datetime
import pathlib
import threading


class Journal:
    def __init__(self, path: pathlib.Path) -> None:
        self._file = path.open("w", buffering=1, encoding="utf-8")
        self._lock = threading.Lock()
        self.counts: collections.Counter[tuple[str, str]] = collections.Counter()

    def note(self, text: str, show: bool = False) -> None:
        line = f"{datetime.datetime.now().strftime('%H:%M:%S.%f')[:-3]} {text}"
        with self._lock:
            self._file.write(line + "\n")
        if show:
            print(line, flush=True)

    def count(self, group: str, name: str, amount: int = 1) -> None:
        with self._lock:
            self.counts[group, name] += amount

    def total(self, group: str) -> int:
        with self._lock:
            return sum(count for key, count in self.counts.items() if key[0] == group)

    def table(self) -> str:
        groups: dict[str, list[str]] = {}
        with self._lock:
            for (group, name), count in sorted(self.counts.items()):
                groups.setdefault(group, []).append(f"{name} {count}")
        return "\n".join(f"{group}: {', '.join(parts)}" for group, parts in groups.items())
