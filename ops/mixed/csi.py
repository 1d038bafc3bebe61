"""Publishes a volume to a node as Kubernetes does: one gRPC call to the CSI driver."""

import pathlib
import socket
import struct

from .cluster import METADATA, Cluster
from .errors import Unavailable
from .threads import LIMIT, Threads

DATA, HEADERS, RESET, SETTINGS, GO_AWAY = 0, 1, 3, 4, 7  # frame types of HTTP/2 (RFC 9113)
END_STREAM, END_HEADERS = 1, 4


def publish(cluster: Cluster, threads: Threads, volume: str, node: str) -> str:
    """Returns the name of the export that the node has to use."""
    endpoint, ready = cluster.scratch / "csi.sock", cluster.scratch / "csi.ready"
    endpoint.unlink(missing_ok=True)
    ready.unlink(missing_ok=True)
    single_writer_block_device = _field(1, b"") + _field(3, b"\x08\x01")
    request = (_field(1, volume.encode()) + _field(2, f"node:{node}".encode())
               + _field(3, single_writer_block_device))
    with cluster.spawn("csi", "--metadata", METADATA, "csi", "--mode", "controller",
                       "--endpoint", f"unix://{endpoint}", "--ready-file", ready) as driver:
        try:
            threads.wait(lambda: ready.exists() or driver.poll() is not None, LIMIT)
            reply = _call(endpoint, "/csi.v1.Controller/ControllerPublishVolume", request)
        except (OSError, struct.error) as failure:
            raise Unavailable(f"publishing {volume}: {failure}") from None
        finally:
            driver.kill()
    return reply.partition(_field(1, b"export"))[2][2:].decode()  # the map's only value


def _field(number: int, value: bytes) -> bytes:
    """A length-delimited protobuf field of under 128 bytes."""
    return bytes([number << 3 | 2, len(value)]) + value


def _frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def _call(endpoint: pathlib.Path, path: str, request: bytes) -> bytes:
    """A call that fails has no message, so the trailers need not be decoded."""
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
        while True:
            length, kind, flags, _ = struct.unpack(">3sBBI", replies.read(9))
            payload = replies.read(int.from_bytes(length, "big"))
            if kind == DATA:
                return payload[5:]
            if kind in (RESET, GO_AWAY) or kind == HEADERS and flags & END_STREAM:
                raise Unavailable(f"{path} failed")
