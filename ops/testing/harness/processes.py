"""Helpers for child processes, polling and assertions."""

import pathlib
import subprocess
import time
from collections.abc import Callable, Sequence

LIMIT = 300  # seconds; only detects a hang


class Failed(Exception):
    """A check failed, or the test's own setup failed."""


def check(condition: object, message: str) -> None:
    if not condition:
        raise Failed(message)


def await_true(what: str, condition: Callable[[], object], interval: float = 0.05) -> None:
    deadline = time.monotonic() + LIMIT
    while not condition():
        check(time.monotonic() < deadline, f"not within {LIMIT} s: {what}")
        time.sleep(interval)


class Process:
    """A child process that writes to a log file, and is killed when its parent thread exits."""

    def __init__(self, words: Sequence[object], log: pathlib.Path, env: dict[str, str]) -> None:
        self._line, self._log = " ".join(map(str, words)), log
        with log.open("wb") as out:
            self._process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *map(str, words)], env=env,
                stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.STDOUT)

    def output(self) -> str:
        return self._log.read_text(errors="replace")

    def runs_until(self, what: str, condition: Callable[[], object]) -> None:
        await_true(what, lambda: self._process.poll() is not None or condition())
        check(self._process.poll() is None, f"{self._line} ended before {what}: {self.output()}")

    def exit_code(self) -> int:
        await_true(f"the end of {self._line}", lambda: self._process.poll() is not None)
        return self._process.returncode

    def succeeds(self) -> str:
        check(self.exit_code() == 0, f"{self._line} failed: {self.output()}")
        return self.output()

    def fails(self, *causes: str) -> None:
        """Checks that the process exits with code 1 and prints all the causes."""
        code = self.exit_code()
        check(code == 1 and all(cause in self.output() for cause in causes),
              f"{self._line} must fail with {causes}, but ended with {code}: {self.output()}")

    def kill(self) -> None:
        self._process.kill()
        self._process.wait()
