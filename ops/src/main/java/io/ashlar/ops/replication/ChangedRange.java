package io.ashlar.ops.replication;

/**
 * A range of bytes to copy.
 *
 * @param data false if it reads as zeros
 */
public record ChangedRange(long offset, long length, boolean data) {
    long end() {
        return offset + length;
    }
}
