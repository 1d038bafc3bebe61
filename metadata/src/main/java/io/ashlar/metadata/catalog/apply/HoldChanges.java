package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;

/** Applies the events that place and release holds on snapshots. */
final class HoldChanges {
    private HoldChanges() {}

    static Outcome held(Tables tables, Event.SnapshotHeld e) {
        HoldRow row = e.row();
        if (tables.snapshots().get(row.snapshot()).filter(snapshot -> !snapshot.deleted()).isEmpty()
                || (e.renewal() && tables.table(Schema.HOLDS).get(row.id()).isEmpty())) {
            return new Stale("hold " + row.id() + " or its snapshot is gone");
        }
        tables.put(Schema.HOLDS, row.id(), row);
        return Outcome.DONE;
    }

    static Outcome released(Tables tables, Event.HoldReleased e) {
        tables.remove(Schema.HOLDS, e.id());
        return Outcome.DONE;
    }

    /** Removes the holds on a snapshot that is being deleted. */
    static void forget(Tables tables, SnapshotKey snapshot) {
        tables.table(Schema.HOLDS).rows().stream()
                .filter(row -> row.snapshot().equals(snapshot))
                .forEach(row -> tables.remove(Schema.HOLDS, row.id()));
    }
}
