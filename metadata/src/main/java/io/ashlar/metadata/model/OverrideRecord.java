package io.ashlar.metadata.model;

import io.ashlar.common.id.MirrorId;
import java.util.List;

/**
 * Records an override, in which an operator gave up on an extent's lost in-sync mirrors so that the
 * extent can be served again. The lost mirrors may hold acknowledged writes that no other mirror
 * has (guarantee P6 in protocol.md).
 *
 * @param epoch the volume's lease epoch after the override; the next coordinator has a later epoch
 * @param setVersion the version of the in-sync set that was replaced
 * @param kept the new in-sync set
 * @param abandoned the mirrors that were removed from the in-sync set. A mirror that is also kept
 *     did not exist on its device, and is created empty
 * @param operator the operator's name
 * @param reason the operator's reason
 * @param atMillis the operator's clock, in ms since 1970; for display only
 */
public record OverrideRecord(
        long epoch,
        long setVersion,
        List<MirrorId> kept,
        List<MirrorId> abandoned,
        String operator,
        String reason,
        long atMillis) {

    /** Copies the lists. */
    public OverrideRecord {
        kept = List.copyOf(kept);
        abandoned = List.copyOf(abandoned);
    }
}
