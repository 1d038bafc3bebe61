package io.ashlar.metadata.model;

import java.util.ArrayList;
import java.util.List;

/**
 * Where an extent's lossy activations began. The epoch history has that too, but joins old epochs
 * whether they lost anything or not. A position may have been lost only if an entry here has a
 * later epoch and begins at or before its seq.
 *
 * <p>A peer of an earlier version drops this from a row that it writes. So it is complete only
 * while {@code count} equals the row's {@link ExtentRow#lossyActivations}.
 *
 * @param count how many lossy activations it covers
 * @param starts strictly increasing in both fields; at most {@link #MOST}
 */
public record LossHistory(long count, List<EpochStart> starts) {

    /** Nothing is recorded. */
    public static final LossHistory NONE = new LossHistory(0, List.of());

    /** Beyond that the oldest two are joined, which claims more loss and never less. */
    public static final int MOST = 8;

    /** Copies the list. */
    public LossHistory {
        starts = List.copyOf(starts);
    }

    /** Covers {@code count} losses of unknown places: anything before an epoch may be lost. */
    public static LossHistory unknownBefore(long epoch, long count) {
        return new LossHistory(count, List.of(new EpochStart(epoch, 1)));
    }

    /** With one more lossy activation. */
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
