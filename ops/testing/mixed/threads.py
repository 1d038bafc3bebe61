"""Threads and waiting. The first exception in any thread ends every wait in all of them."""

import threading
from collections.abc import Callable, Iterable, Iterator

from ..harness.processes import poll
from .errors import Violation

LIMIT = 300  # seconds for anything that must happen in a cluster without faults


class Threads:
    def __init__(self) -> None:
        self._failures: list[BaseException] = []

    def start(self, body: Callable[[], object]) -> threading.Thread:
        def run() -> None:
            try:
                body()
            except BaseException as failure:
                self.abort(failure)
        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return thread

    def abort(self, failure: BaseException) -> None:
        self._failures.append(failure)

    def check(self) -> None:
        if self._failures:
            raise self._failures[0]

    def poll(self, seconds: float = LIMIT, interval: float = 0.1) -> Iterator[None]:
        for _ in poll(seconds, interval):
            self.check()
            yield

    def wait(self, done: Callable[[], object], seconds: float, interval: float = 0.05) -> bool:
        return any(done() for _ in self.poll(seconds, interval))

    def require(self, done: Callable[[], object], otherwise: str, interval: float = 0.1) -> None:
        if not self.wait(done, LIMIT, interval):
            raise Violation(f"{otherwise} within {LIMIT} s")

    def sleep(self, seconds: float) -> None:
        self.wait(lambda: False, seconds)

    def join(self, threads: Iterable[threading.Thread]) -> None:
        """Needs no timeout, because every wait inside the threads has one."""
        for thread in threads:
            while thread.is_alive():
                self.check()
                thread.join(0.1)
        self.check()

    def run_all(self, bodies: Iterable[Callable[[], object]]) -> None:
        self.join([self.start(body) for body in bodies])
