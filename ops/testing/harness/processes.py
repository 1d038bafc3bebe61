"""Helpers for child processes, polling and assertions."""

import pathlib
import shlex
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence

LIMIT = 300  # seconds; only detects a hang
# A command with this prefix is killed when the thread that started it exits.
DIES_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"]


class Failed(Exception):
    """A check failed, or the test's own setup failed."""


def check(condition: object, message: str) -> None:
    if not condition:
        raise Failed(message)


def poll(seconds: float, interval: float) -> Iterator[None]:
    """Yields at once, and then at intervals until the time is over."""
    end = time.monotonic() + seconds
    yield
    while time.monotonic() < end:
        time.sleep(interval)
        yield


def await_true(what: str, condition: Callable[[], object], interval: float = 0.05) -> None:
    check(any(condition() for _ in poll(LIMIT, interval)), f"not within {LIMIT} s: {what}")


def attempt(*words: object, stdin: str = "",
            env: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    try:
        return subprocess.run([str(word) for word in words], env=env, input=stdin, text=True,
                              capture_output=True, timeout=2 * LIMIT)
    except subprocess.TimeoutExpired as timeout:
        raise Failed(str(timeout)) from None


def run(*words: object, stdin: str = "", env: dict[str, str] | None = None) -> str:
    """Returns the standard output of a command that must succeed."""
    done = attempt(*words, stdin=stdin, env=env)
    check(done.returncode == 0, f"{shlex.join(done.args)} failed: {done.stdout}{done.stderr}")
    return done.stdout


class Process(subprocess.Popen[bytes]):
    """Writes to a log file. It is killed when its parent thread or its `with` block ends."""

    def __init__(self, words: Sequence[object], log: pathlib.Path, env: dict[str, str] | None,
                 daemon: bool = False) -> None:
        """A daemon continues its log, and gets no signals from the terminal."""
        self._line, self._log = " ".join(map(str, words)), log
        with log.open("ab" if daemon else "wb") as out:
            super().__init__([*DIES_WITH_PARENT, *map(str, words)], stdin=subprocess.DEVNULL,
                             stdout=out, stderr=out, env=env, start_new_session=daemon)

    def __exit__(self, *_: object) -> None:
        self.kill()

    def exited(self) -> bool:
        return self.poll() is not None

    def output(self) -> str:
        return self._log.read_text(errors="replace")

    def runs_until(self, what: str, condition: Callable[[], object]) -> None:
        await_true(what, lambda: self.exited() or condition())
        check(not self.exited(), f"{self._line} ended before {what}: {self.output()}")

    def exit_code(self) -> int:
        await_true(f"the end of {self._line}", self.exited)
        return self.returncode

    def succeeds(self) -> str:
        check(self.exit_code() == 0, f"{self._line} failed: {self.output()}")
        return self.output()

    def fails(self, *causes: str) -> None:
        """Checks that the process exits with code 1 and prints all the causes."""
        code = self.exit_code()
        check(code == 1 and all(cause in self.output() for cause in causes),
              f"{self._line} must fail with {causes}, but ended with {code}: {self.output()}")

    def kill(self) -> None:
        super().kill()
        self.wait()
