package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Decides whether an extent has lost nothing although all its mirrors lost power (protocol.md,
 * "Idle extents").
 *
 * <p>A recorded seq means that all changes up to it are durable, and that no later change is
 * acknowledged before the next seq is durable too. New writes therefore do not make a record wrong.
 * An override does, and so does a coordinator of an earlier version.
 */
public final class IdleRule {

    private IdleRule() {}

    /** Whether a mirror whose journal ends at this seq has every acknowledged change. */
    public static boolean wasIdleAt(TablesView tables, ExtentId extent, long seq) {
        return tables.table(Schema.IDLE_EXTENTS).get(extent).equals(Optional.of(seq));
    }

    /** Whether a process has promised to keep the records valid. */
    public static boolean isReporter(TablesView tables, Holder process) {
        return tables.table(Schema.IDLE_REPORTERS)
                .get(process.server())
                .equals(Optional.of(process.nonce()));
    }

    /** Whether a report is newer than the record, and comes from the volume's latest epoch. */
    public static boolean advances(TablesView tables, ExtentFlush report) {
        return tables.table(Schema.IDLE_EXTENTS).get(report.extent()).orElse(-1L)
                        < report.position().seq()
                && tables.extents()
                        .get(report.extent())
                        .flatMap(extent -> tables.volumes().get(extent.volume()))
                        .filter(volume -> volume.lease().epoch() == report.leaseEpoch())
                        .isPresent();
    }
}
