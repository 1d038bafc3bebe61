package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.model.EpochStart;
import java.util.List;

/**
 * Finds the last change that a mirror has in common with the extent's current write history. A
 * resync must copy the blocks that changed after that point.
 */
public final class SharedHistory {

    private SharedHistory() {}

    /**
     * Returns the highest seq up to which a mirror holds the same changes as the in-sync set
     * (protocol.md, "Resync", H11). This is the mirror's last seq, limited by the start of any
     * later epoch: changes beyond that start are not part of the extent's history.
     *
     * @param last the position of the mirror's newest change
     * @param history the extent's epochs and their first seqs
     */
    public static long lastShared(Position last, List<EpochStart> history) {
        long shared = last.seq();
        for (EpochStart entry : history) {
            if (entry.epoch() > last.epoch()) {
                shared = Math.min(shared, entry.firstSeq() - 1);
            }
        }
        return shared;
    }
}
