package io.ashlar.metadata.model;

import java.util.ArrayList;
import java.util.List;

/**
 * Records where in an extent's history writes may have been lost. Each entry is the epoch and first
 * sequence number of a lossy activation, which is a takeover after a power loss on all in-sync
 * mirrors or after an override. A write may have been lost only if some entry has a later epoch
 * than the write, and a first sequence number at or below the write's. The extent's epoch history
 * cannot answer this, because it merges old epochs whether or not they lost data.
 *
 * <p>A metadata peer of an earlier version drops this list when it writes the row. The list is
 * therefore complete only while {@code count} equals the row's {@link ExtentRow#lossyActivations}.
 *
 * @param count the number of lossy activations that the list covers
 * @param starts the entries, at most {@link #MOST}; their epochs and sequence numbers both increase
 *     strictly
 */
public record LossHistory(long count, List<EpochStart> starts) {

    /** Nothing is recorded. */
    public static final LossHistory NONE = new LossHistory(0, List.of());

    /**
     * The maximum number of entries. Beyond it the oldest two are merged, which can overstate the
     * loss but never understates it.
     */
    public static final int MOST = 8;

    /** Copies the list. */
    public LossHistory {
        starts = List.copyOf(starts);
    }

    /**
     * Returns a history of {@code count} losses at unknown positions: anything before {@code epoch}
     * may be lost.
     */
    public static LossHistory unknownBefore(long epoch, long count) {
        return new LossHistory(count, List.of(new EpochStart(epoch, 1)));
    }

    /** Returns a copy with one more lossy activation. */
    public LossHistory with(EpochStart loss) {
        List<EpochStart> all = new ArrayList<>(starts);
        all.removeIf(start -> start.firstSeq() >= loss.firstSeq());
        all.add(loss);
        if (all.size() > MOST) {
            long firstSeq = all.removeFirst().firstSeq();
            all.set(0, new EpochStart(all.getFirst().epoch(), firstSeq));
        }
        return new LossHistory(count + 1, all);
    }
}
