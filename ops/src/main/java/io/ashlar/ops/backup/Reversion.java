package io.ashlar.ops.backup;

import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.ops.attach.BulkClient;
import java.util.Arrays;

/** Gives a volume back what an earlier snapshot shows, where it has changed since. */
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
     * Writes back and flushes.
     *
     * @param now the volume as it is; nobody else writes to it
     * @param before the earlier snapshot, of the same volume
     * @return how many bytes had changed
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

    /** The volume may have grown since: what is new is zeros again. */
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
