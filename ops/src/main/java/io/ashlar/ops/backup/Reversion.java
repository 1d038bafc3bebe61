package io.ashlar.ops.backup;

import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.ops.attach.BulkClient;
import java.util.Arrays;

/** Reverts a volume to a snapshot by writing back the blocks that have changed since. */
public final class Reversion {

    private static final int PIECE_BYTES = 1 << 20;
    private static final int UNDER_WAY = 16;

    private final BulkClient volume;
    private final BulkClient then;

    private Reversion(BulkClient volume, BulkClient then) {
        this.volume = volume;
        this.then = then;
    }

    /**
     * Writes the changed blocks back, and flushes.
     *
     * @param now a snapshot of the volume's current content; no other client may write to the
     *     volume
     * @param before the earlier snapshot of the same volume
     * @return the number of bytes that had changed
     */
    public static long run(SnapshotSource now, SnapshotSource before, BulkClient volume) {
        long[] bytes = {0};
        try (BulkClient then = before.open();
                Ahead<Integer> writing = new Ahead<>(UNDER_WAY, count -> bytes[0] += count)) {
            Reversion reversion = new Reversion(volume, then);
            now.changes(
                    SnapshotMark.of(before.snapshot()),
                    before.snapshot().sizeBytes(),
                    run -> {
                        for (long at = run.offset(); at < run.end(); at += PIECE_BYTES) {
                            long from = at;
                            int length = (int) Math.min(PIECE_BYTES, run.end() - at);
                            writing.add(() -> reversion.piece(from, length));
                        }
                    });
            writing.finish();
        }
        volume.flush();
        return bytes[0];
    }

    /**
     * Reverts one range. If the volume has grown since the snapshot, the added range becomes zeros.
     */
    private int piece(long at, int length) {
        int shown = Math.clamp(then.bytes() - at, 0, length);
        byte[] data = shown == 0 ? new byte[0] : then.read(at, shown);
        if (Arrays.equals(data, new byte[shown])) {
            volume.zero(at, length);
        } else {
            volume.write(at, data, 0, shown);
            if (shown < length) {
                volume.zero(at + shown, length - shown);
            }
        }
        return length;
    }
}
