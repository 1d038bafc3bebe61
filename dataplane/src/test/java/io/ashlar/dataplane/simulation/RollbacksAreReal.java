package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Rollback;
import io.ashlar.metadata.model.ExtentRow;

/**
 * Checks that a mirror that was never rolled back is not marked as such, and has all data that is
 * recorded as flushed.
 */
final class RollbacksAreReal implements Checker {
    private static final String NAME = "rollbacks are real";

    private final World world;

    RollbacksAreReal(World world) {
        this.world = world;
    }

    @Override
    public void sampled() {
        for (ExtentRow row : world.rows()) {
            for (MirrorId member : row.inSync()) {
                world.stored(member).ifPresent(mirror -> check(row, mirror));
            }
        }
    }

    private static void check(ExtentRow row, ModelMirror mirror) {
        if (row.rolledBack().contains(mirror.id())
                || Rollback.lacksFlushedData(mirror.last(), mirror.stale(), row.flushed())) {
            throw new Violation(
                    NAME,
                    "mirror "
                            + mirror.id()
                            + " at "
                            + mirror.last()
                            + " counts as rolled back: "
                            + row);
        }
    }
}
