package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.RollbackRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records two kinds of report in the tables. One says up to which write an extent is flushed. The
 * other says which mirrors were rolled back to an older state. Neither changes an in-sync set,
 * because that must not happen without the coordinator's knowledge (hazard H3 in protocol.md).
 */
final class RollbackChanges {
    private RollbackChanges() {}

    static Outcome flushed(Tables tables, Event.FlushesRecorded e) {
        for (ExtentFlush flush : e.flushes()) {
            RollbackRule.advanced(tables, flush)
                    .ifPresent(row -> tables.put(Schema.EXTENTS, row.id(), row));
        }
        return Outcome.DONE;
    }

    static Outcome rolledBack(Tables tables, Event.MirrorsRolledBack e) {
        Set<VolumeId> volumes = new TreeSet<>();
        for (InSyncMirror mirror : e.mirrors()) {
            RollbackRule.extentOf(tables, e.device(), mirror)
                    .ifPresent(row -> {
                        tables.put(Schema.EXTENTS, row.id(), row.withRolledBack(mirror.mirror()));
                        volumes.add(row.volume());
                    });
        }
        for (VolumeId id : volumes) {
            VolumeRow volume = tables.volumes().require(id);
            tables.put(
                    Schema.VOLUMES,
                    id,
                    volume.withLease(new Lease(volume.lease().epoch() + 1, Optional.empty())));
        }
        return Outcome.DONE;
    }
}
