"""An NBD connection whose requests have a timeout."""

import contextlib
import os
import random
import socket
import time
from collections.abc import Callable, Sequence
from typing import Any

import nbd

from ..harness.daemons import NBD_PORT
from ..harness.sites import Credentials
from .cluster import SERVERS, host
from .content import SECTOR, content
from .errors import Unavailable
from .volume import Change


def any_server(rng: random.Random) -> list[str]:
    return rng.sample(SERVERS, len(SERVERS))


def _connect(servers: Sequence[str]) -> tuple[str, socket.socket]:
    for server in servers:
        with contextlib.suppress(OSError):
            return server, socket.create_connection((host(server), NBD_PORT))
    raise Unavailable(f"none of {servers} listens")


class Connection:
    def __init__(self, credentials: Credentials, servers: Sequence[str], export: str,
                 timeout: float = 60) -> None:
        """Uses the first of the servers that listens."""
        server, self._socket = _connect(servers)
        self.name, self._timeout = f"{export} through {server}", timeout
        self._handle = nbd.NBD()
        try:
            self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if credentials.tls:
                self._handle.set_tls(nbd.TLS_REQUIRE)
                self._handle.set_tls_certificates(str(credentials.tls))
            self._handle.set_export_name(export)
            self._handle.add_meta_context("base:allocation")
            self._handle.aio_connect_socket(os.dup(self._socket.fileno()))
            self._wait(lambda: not self._handle.aio_is_connecting())
            self.size: int = self._handle.get_size()
        except (OSError, nbd.Error, Unavailable) as failure:
            self.close()
            raise Unavailable(f"{self.name}: {failure}") from None

    def __enter__(self) -> "Connection":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)
        self._socket.close()

    def send(self, change: Change, keep_allocated: bool = False) -> int:
        """Returns the cookie for `reply`."""
        offset, length = change.sectors.start * SECTOR, len(change.sectors) * SECTOR
        flags = nbd.CMD_FLAG_FUA if change.fua else 0
        if change.kind in ("write", "write of zeros"):
            data = nbd.Buffer.from_bytearray(bytearray(content(change.tag, change.sectors)))
            return self._send("pwrite", data, offset, flags=flags)
        if change.kind == "zero" and keep_allocated:
            flags |= nbd.CMD_FLAG_NO_HOLE
        return self._send(change.kind, length, offset, flags=flags)

    def reply(self, cookie: int) -> str | None:
        """Waits for a request's reply, and returns the name of its error if it has one."""
        try:
            self._wait(lambda: self._handle.aio_command_completed(cookie))
            return None
        except nbd.Error as failure:
            # After POLLERR, libnbd keeps the handle's state. No NBD reply can carry ENOTCONN.
            reset = failure.errno == "ENOTCONN"
            if reset or self._handle.aio_is_dead() or self._handle.aio_is_closed():
                raise Unavailable(f"{self.name}: disconnected") from None
            return str(failure.errno)

    def flush(self) -> str | None:
        return self.reply(self._send("flush"))

    def write(self, offset: int, data: bytes) -> None:
        self._call("pwrite", nbd.Buffer.from_bytearray(bytearray(data)), offset)

    def read(self, sectors: range) -> bytes:
        buffer = nbd.Buffer(len(sectors) * SECTOR)
        self._call("pread", buffer, sectors.start * SECTOR)
        return bytes(buffer.to_bytearray())

    def zero_ranges(self, sectors: range) -> list[range]:
        """Returns the ranges that block status reports as zeros."""
        return [run for run, zeros in self.block_status(sectors) if zeros]

    def block_status(self, sectors: range) -> list[tuple[range, bool]]:
        """Returns consecutive ranges, which may end early, and whether each holds only zeros."""
        entries: list[int] = []

        def collect(_context: str, _offset: int, found: list[int], _error: object) -> int:
            entries.extend(found)
            return 0
        self._call("block_status", len(sectors) * SECTOR, sectors.start * SECTOR, collect)
        ranges, start = [], sectors.start
        for length, flags in zip(entries[::2], entries[1::2]):
            end = min(start + length // SECTOR, sectors.stop)
            if start < end:
                ranges.append((range(start, end), bool(flags & nbd.STATE_ZERO)))
            start = end
        return ranges

    def _call(self, request: str, *arguments: Any) -> None:
        error = self.reply(self._send(request, *arguments))
        if error:
            raise Unavailable(f"{self.name}: {request}: {error}")

    def _send(self, request: str, *arguments: Any, flags: int = 0) -> int:
        try:
            return int(getattr(self._handle, "aio_" + request)(*arguments, flags=flags))
        except nbd.Error as failure:
            raise Unavailable(f"{self.name}: {request}: {failure}") from None

    def _wait(self, done: Callable[[], bool]) -> None:
        end = time.monotonic() + self._timeout
        while not done():
            if time.monotonic() > end:
                raise Unavailable(f"{self.name}: no reply")
            self._handle.poll(200)
