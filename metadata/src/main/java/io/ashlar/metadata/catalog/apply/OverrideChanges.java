package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;

/**
 * Applies overrides to the tables. With an override, an operator gives up on an extent's lost
 * in-sync mirrors, so that the remaining mirrors can serve it again (protocol.md, "Overrides" and
 * guarantee P6).
 */
final class OverrideChanges {
    private OverrideChanges() {}

    static Outcome overridden(Tables tables, Event.Overridden e) {
        OverrideRecord made = e.made();
        Optional<VolumeRow> volume =
                tables.volumes().get(e.volume()).filter(v -> v.lease().equals(e.expected()));
        Optional<ExtentRow> extent =
                tables.extents()
                        .get(e.extent())
                        .filter(row -> row.setVersion() == made.setVersion())
                        .filter(row -> row.mirrors().containsAll(made.kept()));
        // A mirror that has returned since planning may still have every acknowledged write.
        if (volume.isEmpty()
                || extent.isEmpty()
                || made.abandoned().stream()
                        .filter(extent.get().current()::contains)
                        .anyMatch(mirror -> Availability.isOnline(tables, mirror))) {
            return new Stale("the lease, the set or a server of extent " + e.extent() + " changed");
        }
        if (e.needsSource() && !volume.get().hasSource()) {
            return new Stale("volume " + e.volume() + " has left its source");
        }
        Lease next = new Lease(made.epoch(), Optional.empty());
        tables.put(Schema.VOLUMES, e.volume(), volume.get().withLease(next));
        tables.put(Schema.EXTENTS, e.extent(), extent.get().withOverride(made));
        IdleChanges.forget(tables, e.extent());
        return Outcome.DONE;
    }
}
