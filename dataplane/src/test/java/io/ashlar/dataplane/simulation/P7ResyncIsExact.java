package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.metadata.model.EpochStart;
import java.util.List;

/**
 * Checks P7: when a resync starts, every block that is not marked stale already matches the in-sync
 * mirrors up to the start position. A replaced coordinator is exempt: it may resync from former
 * members, but its proposals are rejected, and the next coordinator's resync is checked.
 */
final class P7ResyncIsExact implements Checker {

    private static final String NAME = "P7 resync is exact";

    private final World world;

    P7ResyncIsExact(World world) {
        this.world = world;
    }

    @Override
    public void appended(ModelMirror mirror, JournalRecord record) {
        if (record instanceof JournalRecord.ResyncStart start) {
            ExtentId extent = world.extentOf(mirror.id());
            List<EpochStart> history = world.row(extent).history();
            if (history.isEmpty() || history.getLast().epoch() != start.start().epoch()) {
                return;
            }
            for (ModelMirror member : world.trustedMembers(extent)) {
                if (member != mirror) {
                    compare(mirror, member, start);
                }
            }
        }
    }

    private static void compare(
            ModelMirror target, ModelMirror member, JournalRecord.ResyncStart start) {
        for (int block = 0; block < target.blocks(); block++) {
            StoredBlock good = member.cell(block);
            StoredBlock here = target.cell(block);
            if (good.seq() <= start.start().seq()
                    && !start.stale().contains(block)
                    && !good.rotten()
                    && !here.rotten()
                    && !good.holdsTheSameAs(here)) {
                throw new Violation(
                        NAME,
                        "resync of mirror "
                                + target.id()
                                + " from "
                                + start.start()
                                + " leaves out block "
                                + block
                                + ": it holds "
                                + here
                                + ", member "
                                + member.id()
                                + " holds "
                                + good);
            }
        }
    }
}
