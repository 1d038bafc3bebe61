"""A TCP relay for one NVMe path. It can delay what the host sends, as a congested network does."""

import contextlib
import socket
import threading
from collections.abc import Iterator

from cluster import Failed
from nvme_host import LIMIT, Address

# From the NVMe/TCP transport specification.
COMMON_HEADER_BYTES = 8
COMMAND_CAPSULE, RESPONSE_CAPSULE = 4, 5
OPCODE, COMMAND_ID = 8, slice(10, 12)  # in a command capsule
RESPONSE_ID, STATUS = slice(20, 22), slice(22, 24)  # in a response capsule
WRITE, ASYNCHRONOUS_EVENT_REQUEST = 0x01, 0x0C


def pdus(source: socket.socket) -> Iterator[bytes]:
    """Yields PDUs until the connection ends."""
    with contextlib.suppress(OSError), source.makefile("rb") as stream:
        while len(header := stream.read(COMMON_HEADER_BYTES)) == COMMON_HEADER_BYTES:
            yield header + stream.read(int.from_bytes(header[4:], "little") - len(header))


def send(target: socket.socket, data: bytes) -> None:
    with contextlib.suppress(OSError):  # the reader of that connection sees its end
        target.sendall(data)


def is_command(pdu: bytes, opcode: int) -> bool:
    return pdu[0] == COMMAND_CAPSULE and pdu[OPCODE] == opcode


def completes(pdu: bytes, command: bytes | None) -> bool:
    return (command is not None and pdu[0] == RESPONSE_CAPSULE
            and pdu[RESPONSE_ID] == command[COMMAND_ID])


class Connection:
    """The connection of one queue. A thread forwards each direction."""

    def __init__(self, host: socket.socket, target: socket.socket, forges: bool) -> None:
        self._host, self._target, self._forges = host, target, forges
        self._lock = threading.Lock()
        self._holding = self._abandoned = False
        self._held: list[bytes] = []
        self._event_request: bytes | None = None
        self._late_write: bytes | None = None
        self._outcome = "the target closed the connection"
        self._settled = threading.Event()
        self.ended = False
        for direction in (self._to_target, self._to_host):
            threading.Thread(target=direction, daemon=True).start()

    def hold(self) -> None:
        """From now on the target gets nothing, not even the end of the connection."""
        with self._lock:
            self._holding = self._abandoned = True

    def holds_write(self, data: bytes) -> bool:
        with self._lock:
            writes = [pdu for pdu in self._held if is_command(pdu, WRITE) and data in pdu]
            self._late_write = writes[0] if writes else None
            return bool(writes)

    def deliver(self) -> None:
        with self._lock:
            send(self._target, b"".join(self._held))
            self._holding = False

    def await_outcome(self) -> str:
        """Waits until the target has completed the late write or closed the connection."""
        if not self._settled.wait(LIMIT):
            raise Failed(f"the target has ignored the late write for {LIMIT} s")
        return self._outcome

    def close(self) -> None:
        for side in (self._host, self._target):
            with contextlib.suppress(OSError):
                side.shutdown(socket.SHUT_RDWR)
            side.close()

    def _to_target(self) -> None:
        for pdu in pdus(self._host):
            with self._lock:
                if is_command(pdu, ASYNCHRONOUS_EVENT_REQUEST):
                    self._event_request = pdu
                if self._holding:
                    self._held.append(pdu)
                else:
                    send(self._target, pdu)
        if not self._abandoned:
            self.close()

    def _to_host(self) -> None:
        for pdu in pdus(self._target):
            send(self._host, pdu)
            with self._lock:
                request = self._event_request
                if self._forges and self._abandoned and request and completes(pdu, request):
                    send(self._target, request)
                if completes(pdu, self._late_write):
                    status = int.from_bytes(pdu[STATUS], "little") >> 1 & 0x7FF
                    self._outcome = f"the target answered with status {status:#x}"
                    self._settled.set()
        self.ended = True
        self._settled.set()
        if not self._abandoned:
            self.close()


class Relay:
    """Forwards connections to one target.

    A relay that `forges` answers the target's challenge on a path that the host has abandoned, by
    repeating the host's last Asynchronous Event Request. That defeats the fence."""

    def __init__(self, host: str, target: Address, forges: bool) -> None:
        self._target, self._forges = target, forges
        self._listener = socket.create_server((host, 0))
        self.address = Address(host, self._listener.getsockname()[1])
        self._lock = threading.Lock()
        self._connections: list[Connection] = []
        self._accepting = True
        threading.Thread(target=self._accept, daemon=True).start()

    def hold(self) -> None:
        """Delays everything from the host, and refuses new connections, until `reopen`."""
        with self._lock:
            self._accepting = False
            for connection in self._connections:
                connection.hold()

    def deliver(self, data: bytes) -> str:
        """Delivers what was delayed, which must include a write of `data`. Returns its outcome."""
        writer = next((each for each in self._connections if each.holds_write(data)), None)
        if not writer:
            raise Failed("the relay does not hold the write")
        if writer.ended:
            raise Failed("the target closed the path before the late write arrived")
        for connection in self._connections:
            connection.deliver()
        return writer.await_outcome()

    def reopen(self) -> None:
        with self._lock:
            self._close_connections()
            self._accepting = True

    def close(self) -> None:
        with self._lock:
            self._accepting = False
            self._close_connections()
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _close_connections(self) -> None:
        while self._connections:
            self._connections.pop().close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):  # the listener was closed
            while True:
                host, _ = self._listener.accept()
                with self._lock:
                    if not self._accepting:
                        host.close()
                        continue
                    target = socket.create_connection((self._target.host, self._target.port))
                    for side in (host, target):
                        side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    self._connections.append(Connection(host, target, self._forges))
