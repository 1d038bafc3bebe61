package io.ashlar.ops.backup.store;

/**
 * The location of a frame (a compressed piece of data or of a block map) in a backup store: the
 * name of its pack object, and its offset and length in that object.
 */
record Place(String pack, int offset, int length) {}
