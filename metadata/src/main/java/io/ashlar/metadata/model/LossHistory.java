package io.ashlar.metadata.model;

import java.util.ArrayList;
import java.util.List;

/**
 * The positions at which an extent's lossy activations began. The epoch history has them too, but
 * merges old epochs whether or not they lost data. A position may have been lost only if an entry
 * here has a later epoch and begins at or before its sequence number.
 *
 * <p>A metadata peer of an earlier version drops this list when it writes the row. The list is
 * therefore complete only while {@code count} equals the row's {@link ExtentRow#lossyActivations}.
 *
 * @param count the number of lossy activations that the list covers
 * @param starts strictly increasing in both fields; at most {@link #MOST} entries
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
