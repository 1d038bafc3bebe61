package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;

/** Ends the reports of lost writes when no client that can have lost them is left (P5). */
final class LossReports {
    /** Stored logs were applied without this rule until an event had this level. */
    private static final int FIRST_LEVEL = 14;

    private LossReports() {}

    /** A new NVMe host that becomes the only writer fences all earlier ones. */
    static void published(Tables tables, VolumeRow before, Publications next) {
        List<Publication> writers = next.rows().stream().filter(row -> !row.readOnly()).toList();
        if (tables.tally().level() >= FIRST_LEVEL
                && writers.size() == 1
                && Publications.isHost(writers.getFirst().node())
                && before.publications().of(writers.getFirst().node()).isEmpty()) {
            Views.extents(tables, before).forEach(extent -> end(tables, extent));
        }
    }

    static void end(Tables tables, ExtentRow extent) {
        MemberChanges.lossReported(extent, extent.lossyActivations())
                .ifPresent(next -> tables.put(Schema.EXTENTS, next.id(), next));
    }
}
