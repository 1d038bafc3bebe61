"""Finds blocks in a device's log by the headers of its records (device-format.md).

Searching for the blocks' contents would not work for an encrypted volume.
"""

import mmap
import pathlib
import re
import struct

WRITE = re.compile(b"ASHR\x01\x01")
# length of the body, mirror, first block
HEADER = struct.Struct("<12xI16xQ16xQ40x")


def payloads(log: pathlib.Path, mirror: int, blocks: set[int]) -> list[int]:
    """Returns the file offsets of the payloads of writes that start at these blocks."""
    found = []
    with open(log, "rb") as file, \
            mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as content:
        for at in [match.start() for match in WRITE.finditer(content)]:
            body, owner, first = HEADER.unpack_from(content, at)
            if owner == mirror and first in blocks:
                found.append(at + HEADER.size + (body + 7) // 8 * 8)
    return found
