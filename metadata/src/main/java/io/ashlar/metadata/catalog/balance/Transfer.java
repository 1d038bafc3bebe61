package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * A move that is running, or so recent that the devices' reports may not show its effect.
 *
 * @param to the new mirror; empty if the move is only proposed
 */
record Transfer(
        ExtentId extent,
        MirrorId from,
        Optional<MirrorId> to,
        DeviceId source,
        DeviceId target,
        MirrorMove.Reason reason,
        long bytes) {

    /** Returns the move in an extent's row, if it has one. */
    static Optional<Transfer> of(TablesView tables, ExtentRow row) {
        return row.move()
                .map(move ->
                        new Transfer(
                                row.id(),
                                move.from(),
                                Optional.of(move.to()),
                                tables.locations().require(move.from()).device(),
                                tables.locations().require(move.to()).device(),
                                move.reason(),
                                move.bytes()));
    }

    static Transfer of(PlannedMove move) {
        MirrorModel mirror = move.mirror();
        return new Transfer(
                mirror.extent(),
                mirror.id(),
                Optional.empty(),
                mirror.device().row.id(),
                move.target().row.id(),
                move.reason(),
                mirror.bytes());
    }
}
