"""Damages the blocks in a stopped device's log. device-format.md has the layout of its records."""

import mmap
import re
import struct
from collections.abc import Iterator

BLOCK = 4096
CLASSES = 16

# The record types WRITE, COPY, REPAIR, RELOCATE and TAIL
_RECORD_WITH_BLOCKS = re.compile(b"ASHR\x01[\x01\x03\x05\x06\x08]")
_HEADER = struct.Struct("<5xBxB4xI88x")  # the type, whether blocks have tags, the body's length
_TAG = 8
_WITH_ENTRIES, _DATA = (3, 6), 1


def _blocks(record_type: int, body: bytes) -> Iterator[tuple[int, int]]:
    """Yields the checksum and the stored length of each block in a record's payload."""
    if record_type in _WITH_ENTRIES:
        for kind, length, checksum in struct.iter_unpack("<xBHI8x", body[:len(body) // 16 * 16]):
            if kind == _DATA:
                yield checksum, length or BLOCK
    else:
        for checksum, in struct.iter_unpack("<I", body[:len(body) // 4 * 4]):
            yield checksum, BLOCK


def damage(log: bytearray | mmap.mmap, block_class: int) -> int:
    """Flips a bit in each block of the class, in every version. Returns the number of blocks.

    A block's class depends only on its checksum, which is the same on all mirrors. So devices
    that are damaged in different classes have no damaged block in common.
    """
    damaged = 0
    for at in [match.start() for match in _RECORD_WITH_BLOCKS.finditer(log)]:
        record_type, tagged, body = _HEADER.unpack_from(log, at)
        at += _HEADER.size
        start = at + (body + 7) // 8 * 8
        for checksum, length in _blocks(record_type, bytes(log[at:at + body])):
            if checksum % CLASSES == block_class and start + length <= len(log):
                log[start + length // 2] ^= 1
                damaged += 1
            start += length + tagged * _TAG
    return damaged
