package io.ashlar.ops.backup;

/** The location of a frame: its pack, offset and length. */
record Place(String pack, int offset, int length) {}
