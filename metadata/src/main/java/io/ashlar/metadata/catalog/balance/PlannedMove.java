package io.ashlar.metadata.catalog.balance;

import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.MoveView;

/** A move that the planner has chosen. */
record PlannedMove(MirrorModel mirror, DeviceModel target, MirrorMove.Reason reason) {

    /** Adds the move's effect to the model of both devices. */
    void project() {
        mirror.device().expectRelease(mirror.bytes());
        mirror.device().occupy(mirror.bytes());
        target.expectArrival(mirror.neededBytes());
        target.allocate(mirror.extentBytes());
        target.occupy(mirror.bytes());
    }

    MoveView view() {
        return new MoveView(
                mirror.volume(),
                mirror.index(),
                mirror.device().row.id(),
                target.row.id(),
                reason,
                mirror.bytes(),
                0);
    }
}
