package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;

/** Applies grants and releases of leases. */
final class LeaseChanges {
    private LeaseChanges() {}

    static Outcome granted(Tables tables, Event.LeaseGranted e) {
        Optional<VolumeRow> volume = tables.volumes().get(e.volume());
        if (volume.isEmpty()
                || volume.get().lease().epoch() != e.previousEpoch()
                || !LeaseRule.current(tables, e.holder())
                || !LeaseRule.holds(tables, volume.get().lease(), e.basis())) {
            return new Stale("the lease of volume " + e.volume() + " changed");
        }
        Lease next = new Lease(e.previousEpoch() + 1, Optional.of(e.holder()));
        tables.put(Schema.VOLUMES, e.volume(), volume.get().withLease(next));
        IdleChanges.leased(tables, volume.get(), e.holder());
        return new Applied(
                new Answer.LeaseGranted(
                        next.epoch(), Views.volume(tables, e.volume()).orElseThrow()));
    }

    static Outcome released(Tables tables, Event.LeaseReleased e) {
        Lease held = new Lease(e.epoch(), Optional.of(e.holder()));
        Optional<VolumeRow> volume =
                tables.volumes().get(e.volume()).filter(v -> v.lease().equals(held));
        if (volume.isEmpty()) {
            return new Stale("the lease of volume " + e.volume() + " changed");
        }
        Lease free = new Lease(e.epoch(), Optional.empty());
        tables.put(Schema.VOLUMES, e.volume(), volume.get().withLease(free));
        return Outcome.DONE;
    }
}
