package io.ashlar.metadata.model;

import java.util.ArrayList;
import java.util.List;

/**
 * Records which writes to an extent may have been lost. Writes can be lost when all in-sync mirrors
 * lose power, or when an operator gives up on lost in-sync mirrors. The next coordinator then
 * starts a new epoch from the data that is left, which is called a lossy activation. Each entry
 * holds that epoch and its first sequence number.
 *
 * <p>An entry means that writes of earlier epochs may be lost from that sequence number on. All
 * other writes are intact. The extent's list of epochs cannot provide this information, because old
 * epochs in it are merged whether or not they lost data.
 *
 * <p>A metadata peer that runs an earlier version drops this record when it updates the extent's
 * row. The entries are therefore complete only while {@code count} equals the extent's {@link
 * ExtentRow#lossyActivations}.
 *
 * @param count the number of lossy activations that the entries cover
 * @param starts the entries, at most {@link #MOST}; their epochs and sequence numbers both increase
 *     strictly
 * @param told the numbers of the publications that were told of all losses, while others were not
 */
public record LossHistory(long count, List<EpochStart> starts, List<Long> told) {

    /** Nothing is recorded. */
    public static final LossHistory NONE = new LossHistory(0, List.of(), List.of());

    /**
     * The maximum number of entries. Beyond it the oldest two are merged, which can overstate the
     * loss but never understates it.
     */
    public static final int MOST = 8;

    /** Copies the lists. */
    public LossHistory {
        starts = List.copyOf(starts);
        told = List.copyOf(told);
    }

    /**
     * Returns a history of {@code count} losses at unknown positions: anything before {@code epoch}
     * may be lost.
     */
    public static LossHistory unknownBefore(long epoch, long count) {
        return new LossHistory(count, List.of(new EpochStart(epoch, 1)), List.of());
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
        return new LossHistory(count + 1, all, List.of());
    }

    /** Returns a copy with these told publications. */
    public LossHistory withTold(List<Long> publications) {
        return new LossHistory(count, starts, publications);
    }
}
