"""Reads .ci/parts, and finds the tests that no part runs."""

import pathlib
import re
import subprocess
from typing import NamedTuple

FILE = pathlib.Path(".ci/parts")
SCENARIO_LISTS = {"faults": ["ops/faults"], "guests": ["ops/guest-test"],
                  "kubernetes": ["ops/testing/run", "kubernetes"]}
HAS_FULL_FORM = r'Tag\("full"\)|TestForm|@Seeds|LocalCluster\.start|OnSharedCluster|FilledCluster'


class Part(NamedTuple):
    name: str
    stage: str
    purpose: str
    command: str
    paths: tuple[str, ...]
    """If there are any, the part is due only after a change to them."""


def parse(text: str) -> list[Part]:
    parts, stage, purpose = [], "", ""
    paths: tuple[str, ...] = ()
    for line in text.splitlines():
        if heading := re.fullmatch(r"([\w.-]+): (.+)", line):
            stage, purpose = heading.groups()
            paths = ()
        elif line.startswith("  after "):
            paths = tuple(line.split()[1:])
        elif stage and (entry := re.fullmatch(r" +([\w-]+)(?:\*(\d+))? +(.+)", line)):
            name, count, command = entry.groups()
            if count:
                parts += [Part(f"{stage}/{name}-{k}", stage, purpose, f"K={k} N={count}; {command}",
                               paths) for k in range(1, int(count) + 1)]
            else:
                parts.append(Part(f"{stage}/{name}", stage, purpose, command, paths))
        elif line.strip() and not line.startswith("#"):
            raise ValueError(f"{FILE} has a line that is neither a stage nor a part: {line}")
    return parts


def select(parts: list[Part], names: list[str]) -> list[Part]:
    selected = []
    for name in names:
        found = [part for part in parts if name in (part.name, part.stage, "all")]
        if not found:
            raise ValueError(f"there is no stage or part '{name}'; --list shows them")
        selected += found
    return list(dict.fromkeys(selected))


def existing_tests() -> dict[str, list[str]]:
    """Returns the classes with a full form and all scenarios, by the command that runs them."""
    paths = subprocess.check_output(
        ["git", "grep", "-lE", HAS_FULL_FORM, "--", "*Test.java", "*IT.java"], text=True)
    found = {"tests": [pathlib.Path(path).stem for path in paths.splitlines()]}
    for command, program in SCENARIO_LISTS.items():
        listed = subprocess.check_output([*program, "--list"], text=True)
        found[command] = re.findall(r"^\S+", listed, re.M)
    return found


def unassigned(parts: list[Part], tests: dict[str, list[str]]) -> list[str]:
    words = [set(re.findall(r"[\w-]+", part.command)) for part in parts]
    return [name for command, names in tests.items() for name in names
            if not any({command, name} <= each for each in words)]
