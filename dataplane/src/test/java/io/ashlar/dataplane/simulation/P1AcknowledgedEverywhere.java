package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.dataplane.journal.Position;

/**
 * Checks P1: when a write is acknowledged, every mirror in the metadata group's in-sync set holds
 * it or a newer change, unless that mirror has lost power since.
 */
final class P1AcknowledgedEverywhere implements Checker {

    private static final String NAME = "P1 acknowledged everywhere";

    private final World world;
    private final PositionTracker sequenced;

    P1AcknowledgedEverywhere(World world, PositionTracker sequenced) {
        this.world = world;
        this.sequenced = sequenced;
    }

    @Override
    public void executed(CoordinatorEpoch coordinatorEpoch, Op.Write write) {
        for (int unit = write.first(); unit < write.first() + write.units(); unit++) {
            check(coordinatorEpoch, write, unit);
        }
    }

    private void check(CoordinatorEpoch coordinatorEpoch, Op.Write write, int unit) {
        int extentUnits = world.setup().extentUnits();
        ExtentId extent = world.extents().get(unit / extentUnits);
        if (sequenced.mayBeLost(extent, coordinatorEpoch.epoch())) {
            return; // a coordinator that was frozen answers late
        }
        int within = unit % extentUnits;
        int block = within / Content.UNITS_PER_BLOCK;
        Position position =
                sequenced
                        .position(extent, coordinatorEpoch.epoch(), write.stamp())
                        .orElseThrow(() -> new Violation(NAME, write + " was sent to no mirror"));
        for (ModelMirror mirror : world.trustedMembers(extent)) {
            StoredBlock cell = mirror.cell(block);
            boolean holdsIt = cell.stamp(within % Content.UNITS_PER_BLOCK) == write.stamp();
            if (!holdsIt && cell.seq() <= position.seq()) {
                throw new Violation(
                        NAME,
                        write
                                + " at "
                                + position
                                + " is acknowledged, but in-sync mirror "
                                + mirror.id()
                                + " holds "
                                + cell
                                + " in block "
                                + block);
            }
        }
    }
}
