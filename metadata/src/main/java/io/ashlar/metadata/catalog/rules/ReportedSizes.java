package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the space of mirrors for background work. A heartbeat has the most recent sizes, but only
 * of some mirrors. The others come from the size reports, or are estimated until those arrive. Not
 * thread-safe.
 */
final class ReportedSizes {

    private final TablesView tables;
    private final Map<ServerId, ServerReport> reports;
    private final ExtentSizes counted;
    private final Map<MirrorId, Long> listed = new HashMap<>();
    private final Map<ServerId, Long> meanUnlisted = new HashMap<>();

    ReportedSizes(TablesView tables, Map<ServerId, ServerReport> reports) {
        this.tables = tables;
        this.reports = reports;
        this.counted = new ExtentSizes(tables, reports);
        for (ServerReport report : reports.values()) {
            report.load()
                    .mirrors()
                    .forEach(size -> listed.put(size.mirror(), size.allocatedBytes()));
        }
    }

    /** Returns the space that a mirror is known to take; 0 if no report lists it. */
    long atLeast(MirrorId mirror) {
        return listed.getOrDefault(mirror, 0L);
    }

    /**
     * Returns the space of a complete copy of an extent, including the old versions that its
     * snapshots keep; 0 if none of its servers has reported.
     */
    long ofCopy(ExtentRow row) {
        Optional<MirrorSpace> space = counted.of(row);
        long saved = space.map(MirrorSpace::savedBytes).orElse(0L);
        long stored =
                row.inSync().stream()
                        .flatMap(mirror -> Optional.ofNullable(listed.get(mirror)).stream())
                        .max(Long::compare)
                        .or(() -> space.map(known -> known.bytes() - saved))
                        .orElseGet(() -> estimate(row));
        // After compression was turned off, a new copy stays plain.
        return saved == 0 || SettingsRule.compresses(tables.volumes().require(row.volume()))
                ? stored
                : Math.max(stored, space.orElseThrow().bytes());
    }

    private long estimate(ExtentRow row) {
        long mean =
                row.inSync().stream()
                        .map(mirror -> Views.serverOf(tables, mirror))
                        .filter(reports::containsKey)
                        .mapToLong(id -> meanUnlisted.computeIfAbsent(id, this::meanUnlistedOn))
                        .min()
                        .orElse(0);
        return mean == 0
                ? 0
                : Math.min(mean, tables.volumes().require(row.volume()).extentSize(row.index()));
    }

    private long meanUnlistedOn(ServerId server) {
        ServerReport report = reports.getOrDefault(server, ServerReport.NONE);
        long bytes = 0;
        long mirrors = -report.load().mirrors().size();
        for (ServerReport.DeviceSpace space : report.devices()) {
            bytes += space.usedBytes();
            mirrors += Views.usage(tables, space.device()).mirrors();
        }
        for (var size : report.load().mirrors()) {
            bytes -= size.allocatedBytes();
        }
        return Math.max(0, bytes) / Math.max(1, mirrors);
    }
}
