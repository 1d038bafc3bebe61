package io.ashlar.ops.backup.store;

/**
 * The destination of a restore, such as a volume or an image file. It must read as zeros before the
 * restore starts, because only allocated blocks are written. Thread-safe.
 */
public interface RestoreTarget {
    /** A target that discards all data. Restoring to it tests whether a backup can be read. */
    RestoreTarget DISCARD =
            new RestoreTarget() {
                @Override
                public void write(long offset, byte[] data, int from, int count) {}

                @Override
                public void flush() {}
            };

    /**
     * Announces that the restore begins. It begins again, and repeats its writes, if a pruning has
     * moved the backup's data.
     */
    default void begin() {}

    /** Returns the offset below which an earlier attempt has written everything. */
    default long resumesAt() {
        return 0;
    }

    /** Announces that everything below an offset has been written. One thread calls it. */
    default void completeBelow(long offset) {}

    /** Writes a part of an array at an offset in bytes. */
    void write(long offset, byte[] data, int from, int count);

    /** Makes all writes durable. */
    void flush();
}
