package io.ashlar.ops.backup;

import io.ashlar.ops.attach.BulkClient;

/** Where a backup is restored to. It reads as zeros at the start. Thread-safe. */
public interface RestoreTarget {
    /** Keeps nothing: a restore to it shows whether the backup can be read. */
    RestoreTarget DISCARD =
            new RestoreTarget() {
                @Override
                public void write(long offset, byte[] data, int from, int count) {}

                @Override
                public void flush() {}
            };

    /** Writes a part of an array at an offset in bytes. */
    void write(long offset, byte[] data, int from, int count);

    /** Makes all writes durable. */
    void flush();

    /** A volume that is new, or was zeroed. */
    static RestoreTarget of(BulkClient volume) {
        return new RestoreTarget() {
            @Override
            public void write(long offset, byte[] data, int from, int count) {
                volume.write(offset, data, from, count);
            }

            @Override
            public void flush() {
                volume.flush();
            }
        };
    }
}
