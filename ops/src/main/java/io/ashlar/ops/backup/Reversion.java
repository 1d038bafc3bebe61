package io.ashlar.ops.backup;

import io.ashlar.ops.attach.BulkClient;

/**
 * Reverts a volume to a snapshot by writing back the blocks that have changed since. Unlike {@code
 * ashlar snapshot revert}, it records nothing in the mapping tables.
 */
public final class Reversion {

    private Reversion() {}

    /**
     * Writes the changed blocks back, and flushes.
     *
     * @param now a snapshot of the volume's current content; no other client may write to the
     *     volume
     * @param before the earlier snapshot of the same volume
     * @return the number of bytes that had changed
     */
    public static long run(SnapshotSource now, SnapshotSource before, BulkClient volume) {
        return SnapshotCopy.copy(
                before,
                SnapshotCopy.changes(before, now),
                new SnapshotCopy.Target() {
                    @Override
                    public void write(long offset, byte[] data, int from, int count) {
                        volume.write(offset, data, from, count);
                    }

                    @Override
                    public void zero(long offset, long length) {
                        volume.zero(offset, length);
                    }

                    @Override
                    public void flush() {
                        volume.flush();
                    }
                },
                _ -> {});
    }
}
