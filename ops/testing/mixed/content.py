"""Derives the data of each write from its tag and sector. Tag 0 stands for zeros."""

import random

SECTOR = 512
MIB = 1 << 20
LONGEST = 8 * MIB

_PRIME, _STRIDE = 16777213, 7368787
# With four random bits in each byte, a block compresses to about half.
_POOL = random.Random(0).randbytes(_PRIME).translate(b"0123456789abcdef" * 16)
_POOL += _POOL[:LONGEST]


def content(tag: int, sectors: range) -> bytes:
    """Returns the data of the write with this tag in these sectors; at most LONGEST bytes."""
    if not tag:
        return bytes(len(sectors) * SECTOR)
    start = (tag * _STRIDE + sectors.start * SECTOR) % _PRIME
    return _POOL[start:start + len(sectors) * SECTOR]


def describe(data: bytes, sector: int) -> str:
    """Names the write that a sector's bytes come from."""
    if not any(data):
        return "zeros"
    start = _POOL.find(data)
    if start < 0:
        return f"bytes that no client wrote ({data[:8].hex()}...)"
    return f"write {(start - sector * SECTOR) * pow(_STRIDE, -1, _PRIME) % _PRIME}"
