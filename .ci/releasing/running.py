"""Runs one part, and keeps its log and result."""

import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import time

from .parts import Part
from .rotation import Result

OUT = pathlib.Path("ops/target/release")
COMMANDS = pathlib.Path(__file__).with_name("commands.sh")
FAILURE_LINES = 40
FORMAT_CONSTANT = r"static final int (FORMAT|VERSION|FRAME_VERSION) = [0-9]+;"
NUMBERED_CONSTANT = r"^    ([A-Z0-9_]+\([0-9,. \"]+\)|public static final int [A-Z_]+ = [0-9]+;)"
FORMAT_LISTS = ("*/ClusterVersion.java", "*/StorageFormat.java", "*/DeviceTable.java")


def git(*arguments: str) -> str:
    return subprocess.run(["git", *arguments], stdout=subprocess.PIPE, text=True).stdout.strip()


def utc(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def formats(*commit: str) -> str:
    """Returns a hash of the format numbers, wire versions and cluster versions in the sources."""
    constants = git("grep", "-hoE", FORMAT_CONSTANT, *commit, "--", "*/src/main/*.java")
    levels = git("grep", "-hoE", NUMBERED_CONSTANT, *commit, "--", *FORMAT_LISTS)
    numbers = sorted(re.findall(r"\b\d+", f"{constants}\n{levels}"))
    return hashlib.sha256(" ".join(numbers).encode()).hexdigest()[:6]


def changed(commit: str, paths: tuple[str, ...]) -> bool:
    """A commit that this clone does not have counts as changed."""
    return subprocess.run(["git", "diff", "--quiet", commit.removesuffix("-dirty"), "--", *paths],
                          stderr=subprocess.DEVNULL).returncode != 0


def run(part: Part, seed: int, timeout_seconds: float) -> Result:
    out = OUT / part.name
    shutil.rmtree(out, ignore_errors=True)
    out.mkdir(parents=True)
    print(f"== {part.name} with seed {seed}; its log is {out}/log", flush=True)
    source = git("describe", "--always", "--dirty", "--exclude=*"), formats()
    began = time.monotonic()
    # 'timeout' passes signals on to all processes of the part, so that they can clean up.
    with open(out / "log", "w") as log, subprocess.Popen(
            ["timeout", "--verbose", "--kill-after=1m", f"{timeout_seconds:.0f}",
             "bash", "-c", f'. "$0"; {part.command}', COMMANDS],
            env={**os.environ, "SEED": str(seed), "OUT": str(out.resolve())},
            stdin=subprocess.DEVNULL, stdout=log, stderr=log) as process:
        try:
            passed = process.wait() == 0
        finally:
            process.terminate()
    result = Result(passed, part.name, round(time.monotonic() - began),
                    utc(time.time()), seed, *source)
    with open(OUT / "results", "a") as results:
        print(result, file=results)
    if not passed:
        lines = (out / "log").read_text(errors="replace").splitlines()
        print(*lines[-FAILURE_LINES:], sep="\n", flush=True)
    return result
