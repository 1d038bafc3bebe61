package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Counts the in-sync and the reachable mirrors of volumes. The two counts can differ: a mirror
 * leaves the in-sync set only when it misses a write, so a mirror of an idle volume stays in sync
 * while its server is down.
 */
final class Health {

    private final TablesView tables;
    private final Availability availability;

    Health(TablesView tables, Availability availability) {
        this.tables = tables;
        this.availability = availability;
    }

    /** Returns the lowest counts among the volume's extents. */
    VolumeHealth of(VolumeRow volume) {
        int inSync = Integer.MAX_VALUE;
        int reachable = Integer.MAX_VALUE;
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().get(id).orElseThrow();
            inSync = Math.min(inSync, copies(extent, extent.current().stream()));
            reachable =
                    Math.min(
                            reachable,
                            copies(extent, extent.current().stream().filter(availability::has)));
        }
        return new VolumeHealth(inSync, reachable);
    }

    /** Two mirrors share a server only while one of them is retiring. */
    private int copies(ExtentRow extent, Stream<MirrorId> mirrors) {
        return extent.retiring().isEmpty()
                ? (int) mirrors.count()
                : Availability.copies(tables, mirrors);
    }

    /** Returns the servers with a rolled-back mirror of the volume, sorted by name. */
    Set<ServerId> rolledBack(VolumeRow volume) {
        Set<ServerId> servers = new TreeSet<>();
        for (ExtentId id : volume.extents()) {
            tables.extents()
                    .get(id)
                    .orElseThrow()
                    .rolledBack()
                    .forEach(mirror ->
                            servers.add(tables.locations().get(mirror).orElseThrow().server()));
        }
        return servers;
    }

    /**
     * Returns the servers with an unreachable mirror of the volume that is not retiring, sorted by
     * name.
     */
    Set<ServerId> missing(VolumeRow volume) {
        Set<ServerId> missing = new TreeSet<>();
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().get(id).orElseThrow();
            extent.mirrors().stream()
                    .filter(mirror -> !availability.has(mirror))
                    .filter(mirror -> !extent.retiring().contains(mirror))
                    .forEach(mirror ->
                            missing.add(tables.locations().get(mirror).orElseThrow().server()));
        }
        return missing;
    }
}
