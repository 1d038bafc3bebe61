package io.ashlar.dataplane.store;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import java.util.List;

/**
 * The state of a mirror on a device.
 *
 * @param id the mirror's id
 * @param label the volume and extent that the mirror belongs to
 * @param standing the mirror's persistent protocol state. Recovery marks it as suspect (unflushed
 *     data may be lost) if the machine rebooted without a clean shutdown, if the log ends before
 *     the last completed sync, or if a sync failed
 * @param last the epoch and sequence number of the mirror's newest change
 * @param stale the blocks that an unfinished resync has yet to copy
 * @param cuts the mirror's snapshots, each with the point in the write history at which it was
 *     taken
 * @param floor the highest sequence number that the mirror's journal records as committed
 */
public record StoredMirror(
        MirrorId id,
        MirrorLabel label,
        Standing standing,
        Position last,
        BlockSet stale,
        List<Cut> cuts,
        long floor) {

    /** Copies the list. */
    public StoredMirror {
        cuts = List.copyOf(cuts);
    }

    /** Returns a copy that is marked as possibly having lost unflushed data. */
    public StoredMirror asSuspect() {
        Standing now = standing;
        return new StoredMirror(
                id,
                label,
                new Standing(now.accepted(), true, now.maxTermNanos(), now.roster()),
                last,
                stale,
                cuts,
                floor);
    }
}
