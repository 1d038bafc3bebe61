package io.ashlar.dataplane.store;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import java.util.List;

/**
 * A mirror as a device's recovery found it.
 *
 * @param id its logical id
 * @param label whose copy it is
 * @param standing its durable words; {@code suspect} already includes what recovery found (the
 *     machine's boot id changed without a clean stop, the log ends before the last completed sync,
 *     an earlier sync failed)
 * @param last position of its newest change
 * @param stale blocks of an unfinished resync
 * @param cuts the snapshots that it has
 * @param floor the highest seq that its journal knows to be committed
 */
public record StoredMirror(
        MirrorId id,
        MirrorLabel label,
        Standing standing,
        Position last,
        BlockSet stale,
        List<Cut> cuts,
        long floor) {
    /** Without a known floor. */
    public StoredMirror(
            MirrorId id,
            MirrorLabel label,
            Standing standing,
            Position last,
            BlockSet stale,
            List<Cut> cuts) {
        this(id, label, standing, last, stale, cuts, 0);
    }

    /** Copies the list. */
    public StoredMirror {
        cuts = List.copyOf(cuts);
    }

    /** The same mirror, which may have lost unflushed data. */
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
