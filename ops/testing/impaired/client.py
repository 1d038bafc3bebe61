"""A client that checks its data and measures its latency."""

import pathlib
import random
import threading
import time

import nbd

from ..harness.processes import check


class Client(threading.Thread):
    """Writes and flushes a block, and reads an earlier one, until its `with` block ends."""

    def __init__(self, socket: pathlib.Path, volume: str, block_bytes: int = 64 << 10,
                 pause: float = 0.02) -> None:
        super().__init__(daemon=True)
        self.volume, self._block_bytes, self._pause = volume, block_bytes, pause
        self._handle = nbd.NBD()
        self._handle.connect_uri(f"nbd+unix:///{volume}?socket={socket}")
        self._ended = threading.Event()
        self._failure = ""
        self._latencies: list[float] = []

    def __enter__(self) -> "Client":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        self.join(30)

    def run(self) -> None:
        content: dict[int, bytes] = {}
        try:
            while not self._ended.wait(self._pause):
                offset = random.randrange(0, self._handle.get_size(), self._block_bytes)
                content[offset] = random.randbytes(self._block_bytes)
                earlier = random.choice(list(content))
                began = time.monotonic()
                self._handle.pwrite(content[offset], offset)
                self._handle.flush()
                read = self._handle.pread(self._block_bytes, earlier)
                self._latencies.append(time.monotonic() - began)
                if read != content[earlier]:
                    self._failure = f"wrong data at {earlier}"
                    return
            self._handle.shutdown()
        except nbd.Error as error:
            self._failure = str(error)

    def take_latencies(self) -> list[float]:
        """Returns the sorted times since the last call. Fails after any error."""
        check(not self._failure, f"the client of {self.volume} failed: {self._failure}")
        taken, self._latencies = self._latencies, []
        check(taken, f"the client of {self.volume} makes no progress")
        return sorted(taken)
