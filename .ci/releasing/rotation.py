"""Decides which parts of the release suite CI runs. This module does no I/O.

Only a recorded result advances the rotation. A part that failed, or that CI had no time for,
therefore stays due with its seed.
"""

import re
from dataclasses import dataclass
from typing import Callable, NamedTuple

from .parts import Part

BUDGET_SECONDS = 15 * 60
UNMEASURED_SECONDS = 5 * 60
# A longer time, as measured on a busy machine, could keep a part out of every CI run.
MAX_SECONDS = 8 * 60
UPGRADE_STAGE = "upgrade-tests"
STAGE_OF_EVERY_RUN = "mixed"
SMOKE_TEST = "/smoke"
HEADER = """\
# The parts of the release suite that CI runs next, and the latest result of each part.
# `.ci/release --next` writes this file.
"""
DUE = re.compile(r"^due +(\S+) +seed (\d+)$", re.M)
RESULT = re.compile(
    r"\b(passed|FAILED) +(\S+) +(\d+) s  (\S+Z)  seed (\d+), commit (\S+), formats (\w+)")


class Result(NamedTuple):
    passed: bool
    part: str
    seconds: int
    time: str
    seed: int
    commit: str
    formats: str

    def __str__(self) -> str:
        return (f"{'passed' if self.passed else 'FAILED'} {self.part:28} {self.seconds:4} s"
                f"  {self.time}  seed {self.seed}, commit {self.commit}, formats {self.formats}")


def find_results(text: str) -> list[Result]:
    return [Result(outcome == "passed", part, int(seconds), time, int(seed), commit, formats)
            for outcome, part, seconds, time, seed, commit, formats in RESULT.findall(text)]


@dataclass
class Rotation:
    due: dict[str, int]
    """The seed of each due part, in the order in which they run."""
    latest: dict[str, Result]

    @staticmethod
    def parse(text: str) -> "Rotation":
        return Rotation({part: int(seed) for part, seed in DUE.findall(text)},
                        {result.part: result for result in find_results(text)})

    def __str__(self) -> str:
        lines = [f"due    {part:28} seed {seed}" for part, seed in self.due.items()]
        lines += [str(result) for _, result in sorted(self.latest.items())]
        return HEADER + "".join(line + "\n" for line in lines)

    def is_mandatory(self, part: str) -> bool:
        """A part that has failed runs even if CI is short of time, or its fault would pass."""
        return part in self.latest and not self.latest[part].passed

    def seconds(self, part: str) -> int:
        result = self.latest.get(part)
        return min(result.seconds, MAX_SECONDS) if result and result.passed else UNMEASURED_SECONDS

    def needs_upgrade_test(self, part: Part, formats: str) -> bool:
        result = self.latest.get(part.name)
        return part.stage == UPGRADE_STAGE and not (result and result.formats == formats)

    def record(self, results: list[Result]) -> None:
        """Ignores results that are not new. Only the seed that failed can clear a failure."""
        for result in sorted(results, key=lambda each: each.time):
            last = self.latest.get(result.part)
            if not last or (result.time > last.time and (last.passed or result.seed == last.seed)):
                self.latest[result.part] = result
                self.due.pop(result.part, None)

    def choose(self, parts: list[Part], formats: str, new_seed: Callable[[], int],
               changed: Callable[[str, tuple[str, ...]], bool]) -> None:
        """Makes all failed parts due, and then others until the budget is used."""
        self.latest = {part.name: self.latest[part.name] for part in parts
                       if part.name in self.latest}
        due = {name: result.seed for name, result in self.latest.items() if not result.passed}
        waiting = self.waiting(parts, formats, changed)
        # The first part is due whatever its length, so that a long one cannot stop the rotation.
        required = waiting[:1] + [part for part in waiting if part.stage == STAGE_OF_EVERY_RUN][:1]
        for part in dict.fromkeys(required + waiting):
            if part not in required and sum(map(self.seconds, [*due, part.name])) > BUDGET_SECONDS:
                break
            due[part.name] = self.due[part.name] if part.name in self.due else new_seed()
        self.due = due

    def waiting(self, parts: list[Part], formats: str,
                changed: Callable[[str, tuple[str, ...]], bool]) -> list[Part]:
        """Returns the parts that can become due, in the order of their turns.

        'changed' tells whether any of the paths has changed since a commit.
        """
        def can_be_due(part: Part) -> bool:
            result = self.latest.get(part.name)
            return not result or result.passed and (
                not part.paths or changed(result.commit, part.paths))

        return self._by_priority([part for part in parts if can_be_due(part)], formats)

    def _by_priority(self, parts: list[Part], formats: str) -> list[Part]:
        """Among parts that have never run, the stages take turns."""
        def priority(part: Part) -> tuple[bool, bool, str, int]:
            return (not self.needs_upgrade_test(part, formats),
                    not part.name.endswith(SMOKE_TEST),
                    self.latest[part.name].time if part.name in self.latest else "",
                    [each for each in parts if each.stage == part.stage].index(part))

        return sorted(parts, key=priority)

    def is_outdated(self, parts: list[Part], formats: str) -> bool:
        """Tells whether the parts or the formats have changed since the due parts were chosen."""
        upgrades = {part.name for part in parts if self.needs_upgrade_test(part, formats)}
        return (not self.due or not self.due.keys() <= {part.name for part in parts}
                or (bool(upgrades) and upgrades.isdisjoint(self.due)))
