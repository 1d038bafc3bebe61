package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.UnlistedMirror;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which out-of-date mirrors an operator may need for an override (protocol.md,
 * "Overrides").
 */
public final class RecoveryRule {

    private RecoveryRule() {}

    /**
     * Returns the reachable mirrors of the unavailable extents that have ever been served, in the
     * order of the extents.
     */
    public static List<LocationRow> candidates(TablesView tables) {
        Availability availability = new Availability(tables, LeaderView.NOTHING);
        return ofUnavailable(tables, availability).stream()
                .filter(at -> availability.has(at.mirror()))
                .toList();
    }

    /**
     * Returns a server's mirrors of those extents, also while its session has expired or a device
     * has failed.
     */
    public static List<LocationRow> candidates(TablesView tables, ServerId server) {
        return ofUnavailable(tables, new Availability(tables, LeaderView.NOTHING)).stream()
                .filter(at -> at.server().equals(server))
                .toList();
    }

    private static List<LocationRow> ofUnavailable(TablesView tables, Availability availability) {
        List<LocationRow> found = new ArrayList<>();
        tables.unsettled()
                .scan((id, _) -> {
                    ExtentRow extent = tables.extents().require(id);
                    if (!extent.history().isEmpty()
                            && extent.current().stream().noneMatch(availability::has)) {
                        extent.mirrors().forEach(m -> found.add(tables.locations().require(m)));
                    }
                });
        return found;
    }

    /** Returns the extent of which an unlisted mirror is a copy, unless it was removed. */
    public static Optional<ExtentRow> extentOf(TablesView tables, UnlistedMirror found) {
        return tables.extents().get(found.extent()).filter(e -> e.volume().equals(found.volume()));
    }

    /**
     * Whether a server must keep an unlisted mirror, because no other mirror is known to have the
     * extent's data.
     */
    public static boolean isNeeded(TablesView tables, LeaderView leader, UnlistedMirror found) {
        return extentOf(tables, found)
                .filter(extent ->
                        extent.mirrors().contains(found.mirror())
                                || extent.overridden()
                                || extent.current().stream()
                                        .noneMatch(m -> isChecked(tables, leader, m)))
                .isPresent();
    }

    /**
     * Whether an in-sync mirror is reachable and known not to be rolled back. A restored server
     * registers before it reports the rollback, so its mirrors briefly look healthy. A server of an
     * earlier version does not report its checks, and is trusted.
     */
    private static boolean isChecked(TablesView tables, LeaderView leader, MirrorId mirror) {
        LocationRow at = tables.locations().require(mirror);
        return Availability.isOnline(tables, mirror)
                && leader.reports().containsKey(at.server())
                && leader.report(at.server()).load().check().stream()
                        .allMatch(check -> check.devices().contains(at.device()));
    }
}
