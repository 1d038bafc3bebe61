package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds what one copy of an extent stores, from the size reports of live servers. Not thread-safe.
 */
final class ExtentSizes {

    /** After this many searches of every server's sizes, one merged map is cheaper. */
    private static final int MAX_SEARCHES = 2000;

    /** The in-sync mirrors differ only in the age of their reports. */
    private static final Comparator<MirrorSpace> FULLEST =
            Comparator.comparingLong(MirrorSpace::bytes)
                    .thenComparingInt(space -> space.snapshots().size());

    private final TablesView tables;
    private final List<KnownSizes> servers = new ArrayList<>();
    private final Set<DeviceId> listed = new HashSet<>();
    private final boolean allListed;
    private final Map<MirrorId, MirrorSpace> merged = new HashMap<>();
    private int searches;

    ExtentSizes(TablesView tables, Map<ServerId, ServerReport> reports) {
        this.tables = tables;
        reports.values().forEach(report -> report.load().sizes().ifPresent(servers::add));
        servers.forEach(server -> listed.addAll(server.listed()));
        allListed =
                !listed.isEmpty()
                        && tables.devices().rows().stream()
                                .allMatch(row -> listed.contains(row.id()));
    }

    /** Returns the space of an in-sync mirror; empty if none has been counted and reported. */
    Optional<MirrorSpace> of(ExtentRow extent) {
        MirrorSpace fullest = null;
        boolean counting = false;
        for (MirrorId mirror : extent.inSync()) {
            MirrorSpace space = find(mirror);
            if (space != null && !space.counted()) {
                counting = true;
            } else if (space != null && (fullest == null || FULLEST.compare(space, fullest) > 0)) {
                fullest = space;
            }
        }
        if (fullest != null || counting || listed.isEmpty()) {
            return Optional.ofNullable(fullest);
        }
        for (MirrorId mirror : extent.inSync()) {
            if (allListed
                    || listed.contains(tables.locations().get(mirror).orElseThrow().device())) {
                return Optional.of(MirrorSpace.empty(mirror));
            }
        }
        return Optional.empty();
    }

    private @Nullable MirrorSpace find(MirrorId mirror) {
        if (searches == MAX_SEARCHES) {
            return merged.get(mirror);
        }
        if (++searches == MAX_SEARCHES) {
            servers.forEach(server -> server.copyTo(merged));
        }
        return servers.stream()
                .flatMap(server -> server.find(mirror).stream())
                .findFirst()
                .orElse(null);
    }
}
