package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.IdleRule;
import io.ashlar.metadata.catalog.rules.LeaseRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;

/** Keeps the records of idle extents; see {@link IdleRule}. */
final class IdleChanges {
    private IdleChanges() {}

    static Outcome recorded(Tables tables, Event.IdleExtentsRecorded e) {
        Holder process = e.process();
        if (!LeaseRule.current(tables, process)) {
            return new Outcome.Stale("the process of server " + process.server() + " changed");
        }
        tables.put(Schema.IDLE_REPORTERS, process.server(), process.nonce());
        for (ExtentFlush report : e.extents()) {
            if (IdleRule.advances(tables, report)) {
                tables.put(Schema.IDLE_EXTENTS, report.extent(), report.position().seq());
            }
        }
        return Outcome.DONE;
    }

    /** A coordinator of an earlier version would acknowledge writes that leave no durable trace. */
    static void leased(Tables tables, VolumeRow volume, Holder holder) {
        if (!IdleRule.isReporter(tables, holder)) {
            volume.extents().forEach(extent -> forget(tables, extent));
        }
    }

    static void forget(Tables tables, ExtentId extent) {
        if (tables.table(Schema.IDLE_EXTENTS).get(extent).isPresent()) {
            tables.remove(Schema.IDLE_EXTENTS, extent);
        }
    }

    static void forget(Tables tables, ServerId server) {
        if (tables.table(Schema.IDLE_REPORTERS).get(server).isPresent()) {
            tables.remove(Schema.IDLE_REPORTERS, server);
        }
    }
}
