"""Calls the CSI controller as Kubernetes does. Each call goes to a new controller process."""

import itertools
import pathlib
import socket
import struct

from ..harness.protobuf import Message, encode
from .cluster import Cluster
from .errors import Unavailable
from .threads import LIMIT, Threads

DATA, HEADERS, RESET, SETTINGS, GO_AWAY = 0, 1, 3, 4, 7  # frame types of HTTP/2 (RFC 9113)
END_STREAM, END_HEADERS = 1, 4
STATUS_OK = b"grpc-status\x010"  # HPACK sends it as a literal in a connection's first trailers

_CALLS = itertools.count(1)

SINGLE_WRITER_BLOCK_DEVICE = b"\x0a\x00\x1a\x02\x08\x01"  # a VolumeCapability


def publish(cluster: Cluster, threads: Threads, volume: str, node: str) -> str:
    """Returns the name of the export that the node has to use."""
    reply, = call(cluster, threads, "Controller/ControllerPublishVolume",
                  encode((1, volume), (2, f"node:{node}"), (3, SINGLE_WRITER_BLOCK_DEVICE)))
    return reply.map(1)["export"]


def call(cluster: Cluster, threads: Threads, method: str, request: bytes) -> list[Message]:
    """Returns all responses. Raises Unavailable unless the call ends with the status OK."""
    endpoint = cluster.scratch / f"csi{next(_CALLS)}.sock"
    with cluster.spawn("csi", "csi", "--mode", "controller",
                       "--endpoint", f"unix://{endpoint}") as driver:
        try:
            threads.wait(driver.ready_or_exited, LIMIT)
            body = _exchange(endpoint, f"/csi.v1.{method}", request)
        except (OSError, struct.error) as failure:
            raise Unavailable(f"{method}: {failure}") from None
    responses = []
    while body:
        end = 5 + int.from_bytes(body[1:5], "big")
        responses.append(Message(body[5:end]))
        body = body[end:]
    return responses


def _frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def _exchange(endpoint: pathlib.Path, path: str, request: bytes) -> bytes:
    """Makes one call, whose responses must fit the initial flow control window of 64 KiB."""
    headers = {":method": "POST", ":scheme": "http", ":path": path, ":authority": "localhost",
               "content-type": "application/grpc", "te": "trailers"}
    literals = b"".join(bytes([0, len(name), *name.encode(), len(value), *value.encode()])
                        for name, value in headers.items())
    with socket.socket(socket.AF_UNIX) as link, link.makefile("rb") as replies:
        link.settimeout(LIMIT)
        link.connect(str(endpoint))
        link.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + _frame(SETTINGS, 0, 0, b"")
                     + _frame(HEADERS, END_HEADERS, 1, literals)
                     + _frame(DATA, END_STREAM, 1, struct.pack(">BI", 0, len(request)) + request))
        body = b""
        while True:
            length, kind, flags, _ = struct.unpack(">3sBBI", replies.read(9))
            payload = replies.read(int.from_bytes(length, "big"))
            trailers = kind == HEADERS and flags & END_STREAM
            if kind == DATA:
                body += payload
            elif trailers and STATUS_OK in payload:
                return body
            elif trailers or kind in (RESET, GO_AWAY):
                raise Unavailable(f"{path} failed: {payload!r}")
