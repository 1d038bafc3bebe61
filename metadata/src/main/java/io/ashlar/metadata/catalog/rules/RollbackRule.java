package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Validates two kinds of report: up to which write an extent is flushed, and which mirrors were
 * rolled back to an older state. The same checks run when the leader receives a report and when the
 * resulting event is applied.
 */
public final class RollbackRule {

    private RollbackRule() {}

    /** The maximum number of mirrors in a page, and in a rollback report. */
    public static final int MAX_ITEMS = 1000;

    /** Returns the extent's row after a flush, or empty if the report changes nothing. */
    public static Optional<ExtentRow> advanced(TablesView tables, ExtentFlush flush) {
        return tables.extents()
                .get(flush.extent())
                .filter(row ->
                        row.overrides().isEmpty()
                                || row.overrides().getLast().epoch() < flush.leaseEpoch())
                .filter(row -> !row.flushed().max(flush.position()).equals(row.flushed()))
                .map(row -> row.withFlushed(flush.position()));
    }

    /**
     * Returns the extent of a reported mirror, or empty if the report is outdated or a repetition.
     */
    public static Optional<ExtentRow> extentOf(
            TablesView tables, DeviceId device, InSyncMirror reported) {
        return tables.locations()
                .get(reported.mirror())
                .filter(at -> at.device().equals(device))
                .flatMap(at -> tables.extents().get(at.extent()))
                .filter(row -> row.setVersion() == reported.setVersion())
                .filter(row -> row.current().contains(reported.mirror()));
    }
}
