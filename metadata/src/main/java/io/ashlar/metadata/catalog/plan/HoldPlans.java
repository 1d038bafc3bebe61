package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/** Validates the commands that place and release holds, and turns them into log events. */
final class HoldPlans {
    private static final int MAX_OWNER = 300;

    private HoldPlans() {}

    static Plan hold(TablesView tables, LeaderView leader, Command.HoldSnapshot c) {
        HoldRow row = c.row();
        SnapshotRow snapshot =
                tables.snapshots()
                        .get(row.snapshot())
                        .filter(found -> found.taken() && !found.deleted())
                        .orElseThrow(() -> Refusal.notFound("the snapshot was deleted meanwhile"));
        // Refuses the snapshot of a backup schedule's run, which is deleted when that run ends.
        SnapshotPlans.snapshot(
                tables, tables.volumes().require(snapshot.volume()), snapshot.name());
        Optional<HoldRow> before = tables.table(Schema.HOLDS).get(row.id());
        if (before.isEmpty() && c.renewal()) {
            throw Refusal.notFound("hold %s was released".formatted(row.id()));
        }
        if (before.filter(held -> !held.snapshot().equals(row.snapshot())).isPresent()) {
            throw Refusal.conflict("hold %s is on another snapshot".formatted(row.id()));
        }
        if (before.isEmpty() && tables.table(Schema.HOLDS).rows().size() >= HoldRule.MAX_HOLDS) {
            throw Refusal.conflict(
                    "there are %s holds, which is the maximum: see 'ashlar hold list'"
                            .formatted(HoldRule.MAX_HOLDS));
        }
        return new Proposed(
                new Event.SnapshotHeld(
                        new HoldRow(
                                row.id(),
                                row.snapshot(),
                                Utf8.oneLine(row.owner(), MAX_OWNER),
                                leader.clockMillis()),
                        c.renewal()));
    }

    static Plan release(TablesView tables, Command.ReleaseHold c) {
        return tables.table(Schema.HOLDS).get(c.id()).isEmpty()
                ? Plan.DONE
                : new Proposed(new Event.HoldReleased(c.id()));
    }
}
