"""A client that sends single NFS 4.1 requests. The numbers and layouts are those of RFC 8881."""

import itertools
import socket
import struct

from ..harness.processes import await_true, check

OK, GRACE, NOTSUPP = 0, 10013, 10004
SIZE, MODE, OWNER, TIME_MODIFY_SET = 4, 33, 36, 54

_PRIVILEGED_PORTS = itertools.cycle(range(600, 1000))


def words(*values: int) -> bytes:
    return struct.pack(f">{len(values)}I", *values)


def opaque(content: bytes) -> bytes:
    return words(len(content)) + content + bytes(-len(content) % 4)


def attribute(number: int, value: bytes) -> bytes:
    return words(2, (1 << number) & 0xFFFFFFFF, 1 << number >> 32) + opaque(value)


def path(*names: str) -> list[bytes]:
    """PUTROOTFH, and a LOOKUP for each name."""
    return [words(24), *(words(15) + opaque(name.encode()) for name in ("share", *names))]


def putfh(handle: bytes) -> bytes:
    return words(22) + opaque(handle)


def setattr_(number: int, value: bytes) -> bytes:
    return words(34) + bytes(16) + attribute(number, value)


def _open(how: bytes) -> bytes:
    return words(18, 0, 3, 0, 0, 0) + opaque(b"owner") + how


def open_truncating(name: str) -> bytes:
    return _open(words(1, 0) + attribute(SIZE, bytes(8)) + words(0) + opaque(name.encode()))


OPEN = _open(words(0, 4))
RECLAIM_OPEN = _open(words(0, 1, 0))
RECLAIM_COMPLETE = words(58, 0)
GET_DIR_DELEGATION = words(46, 0, 1, 0) + bytes(24) + words(0, 0)


class Client:
    """A session with the server on loopback."""

    def __init__(self, name: str, address: str = "127.0.0.1") -> None:
        self._socket = socket.create_connection(
            ("127.0.0.1", 2049), source_address=(address, next(_PRIVILEGED_PORTS)), timeout=120)
        self._replies = self._socket.makefile("rb")
        self._calls, self._sequence = itertools.count(1), itertools.count(1)
        client = self._result(words(42) + bytes(8) + opaque(name.encode()) + words(0, 0, 0))[:12]
        channel = words(0, 1 << 16, 1 << 16, 1 << 12, 16, 1, 0)
        self._session = self._result(
            words(43) + client + words(0) + 2 * channel + words(0, 1, 0))[:16]

    def _compound(self, operations: list[bytes]) -> tuple[int, bytes]:
        root = opaque(words(0) + opaque(b"test") + words(0, 0, 0))
        call = (words(next(self._calls), 0, 2, 100003, 4, 1, 1) + root + words(0, 0)
                + words(0, 1, len(operations)) + b"".join(operations))
        self._socket.sendall(words(1 << 31 | len(call)) + call)
        reply = self._replies.read(int.from_bytes(self._replies.read(4), "big") & 0x7FFFFFFF)
        check(reply[4:24] == words(1, 0, 0, 0, 0), f"the call was not accepted: {reply!r}")
        return int.from_bytes(reply[24:28], "big"), reply[36:]

    def _result(self, operation: bytes) -> bytes:
        status, results = self._compound([operation])
        check(status == OK, f"operation {operation[3]} has the status {status}")
        return results[8:]

    def _in_session(self, *operations: bytes) -> tuple[int, bytes]:
        sequence = words(53) + self._session + words(next(self._sequence), 0, 0, 0)
        status, results = self._compound([sequence, *operations])
        return status, results[44:]

    def status(self, *operations: bytes) -> int:
        return self._in_session(*operations)[0]

    def do(self, *operations: bytes) -> None:
        """Waits for the end of the grace period, and requires success."""
        def is_done() -> bool:
            status = self.status(*operations)
            check(status in (OK, GRACE), f"operation {operations[-1][3]} has the status {status}")
            return status == OK

        await_true("the grace period ends", is_done, 0.5)

    def handle(self, name: str) -> bytes:
        lookups = path(name)
        status, results = self._in_session(*lookups, words(10))
        check(status == OK, f"the lookup of {name} has the status {status}")
        return results[8 * len(lookups) + 12:][:results[8 * len(lookups) + 11]]
