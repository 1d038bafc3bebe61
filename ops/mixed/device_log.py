"""Damages the blocks in a stopped device's log. device-format.md has the layout of its records."""

import mmap
import re
import struct
import zlib

BLOCK = 4096
CLASSES = 16

# The record types WRITE, COPY, REPAIR, RELOCATE and TAIL
_RECORD_WITH_BLOCKS = re.compile(b"ASHR\x01[\x01\x03\x05\x06\x08]")
_HEADER = struct.Struct("<12xI60xI24x")  # the lengths of the body and the payload


def damage(log: bytearray | mmap.mmap, block_class: int) -> int:
    """Flips a bit in each block of the class, in every version. Returns the number of blocks.

    A block's class depends only on its stored bytes, which are the same on all mirrors. So devices
    that are damaged in different classes have no damaged block in common.
    """
    damaged = 0
    for at in [match.start() for match in _RECORD_WITH_BLOCKS.finditer(log)]:
        body, payload = _HEADER.unpack_from(log, at)
        first = at + _HEADER.size + (body + 7) // 8 * 8
        for start in range(first, min(first + payload, len(log)) - BLOCK + 1, BLOCK):
            if zlib.crc32(log[start:start + BLOCK]) % CLASSES == block_class:
                log[start + BLOCK // 2] ^= 1
                damaged += 1
    return damaged
