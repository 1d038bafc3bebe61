package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Applies flushed positions and rollbacks. Neither changes an in-sync set (H3). */
final class RollbackChanges {
    private RollbackChanges() {}

    static Outcome flushed(Tables tables, Event.FlushesRecorded e) {
        for (ExtentFlush flush : e.flushes()) {
            advanced(tables, flush).ifPresent(row -> tables.extents().put(row.id(), row));
        }
        return new Outcome.Applied(new Answer.Done());
    }

    /** The extent's row after a flush; empty if the report changes nothing. */
    static Optional<ExtentRow> advanced(TablesView tables, ExtentFlush flush) {
        return tables.extents()
                .get(flush.extent())
                .filter(row ->
                        row.overrides().isEmpty()
                                || row.overrides().getLast().epoch() < flush.leaseEpoch())
                .filter(row -> !row.flushed().max(flush.position()).equals(row.flushed()))
                .map(row -> row.withFlushed(flush.position()));
    }

    static Outcome rolledBack(Tables tables, Event.MirrorsRolledBack e) {
        Set<VolumeId> volumes = new TreeSet<>();
        for (InSyncMirror mirror : e.mirrors()) {
            extentOf(tables, e.device(), mirror)
                    .ifPresent(row -> {
                        tables.extents().put(row.id(), row.withRolledBack(mirror.mirror()));
                        volumes.add(row.volume());
                    });
        }
        for (VolumeId id : volumes) {
            VolumeRow volume = tables.volumes().get(id).orElseThrow();
            tables.volumes()
                    .put(
                            id,
                            volume.withLease(
                                    new Lease(volume.lease().epoch() + 1, Optional.empty())));
        }
        return new Outcome.Applied(new Answer.Done());
    }

    /**
     * The extent of a reported mirror; empty if the report is outdated or repeats an earlier one.
     */
    static Optional<ExtentRow> extentOf(TablesView tables, DeviceId device, InSyncMirror reported) {
        return tables.locations()
                .get(reported.mirror())
                .filter(at -> at.device().equals(device))
                .flatMap(at -> tables.extents().get(at.extent()))
                .filter(row -> row.setVersion() == reported.setVersion())
                .filter(row -> row.current().contains(reported.mirror()));
    }
}
