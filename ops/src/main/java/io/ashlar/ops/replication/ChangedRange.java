package io.ashlar.ops.replication;

/**
 * A range of bytes to copy. Its name is that of a released API schema, so {@code
 * SnapshotSource.Changed} cannot replace it.
 *
 * @param data false if it reads as zeros
 */
public record ChangedRange(long offset, long length, boolean data) {
    long end() {
        return offset + length;
    }
}
