package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds what one copy of an extent stores, from the size reports of live servers. */
public final class ExtentSizes {

    /** The in-sync mirrors differ in the age of their reports, and in how much is compressed. */
    private static final Comparator<MirrorSpace> FULLEST =
            Comparator.comparingLong(MirrorSpace::bytes)
                    .thenComparingInt(space -> space.snapshots().size())
                    .thenComparingLong(MirrorSpace::savedBytes);

    private final TablesView tables;
    private final Optional<KnownSizes> known;
    private final Set<DeviceId> listed;
    private final boolean allListed;

    public ExtentSizes(TablesView tables, Map<ServerId, ServerReport> reports) {
        this.tables = tables;
        known =
                reports.values().stream()
                        .flatMap(report -> report.load().sizes().stream())
                        .findAny();
        listed = known.map(KnownSizes::listed).orElse(Set.of());
        allListed =
                !listed.isEmpty()
                        && tables.devices().rows().stream()
                                .allMatch(row -> listed.contains(row.id()));
    }

    /** Returns a mirror's space, unless the mirror is empty or has not been reported. */
    public Optional<MirrorSpace> find(MirrorId mirror) {
        return known.isPresent() ? known.get().find(mirror) : Optional.empty();
    }

    /** Returns the space of an in-sync mirror; empty if none has been counted and reported. */
    Optional<MirrorSpace> of(ExtentRow extent) {
        MirrorSpace fullest = null;
        boolean counting = false;
        for (MirrorId mirror : extent.inSync()) {
            MirrorSpace space = find(mirror).orElse(null);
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
            if (allListed || listed.contains(tables.locations().require(mirror).device())) {
                return Optional.of(MirrorSpace.empty(mirror));
            }
        }
        return Optional.empty();
    }
}
