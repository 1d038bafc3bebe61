package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LastPathRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.LeaseAvoidance;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.Optional;

/** Validates the commands of maintenance mode, and keeps leases off the servers that are in it. */
final class MaintenancePlans {
    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofDays(7);

    private MaintenancePlans() {}

    static Plan enter(TablesView tables, LeaderView leader, Command.EnterMaintenance c) {
        ServerRow row = Views.server(tables, c.server());
        if (c.duration().compareTo(SHORTEST) < 0 || c.duration().compareTo(LONGEST) > 0) {
            throw Refusal.invalid(
                    "maintenance mode must last between 1 second and 7 days; drain a server that is away for longer");
        }
        long now = leader.nowMillis();
        if (now == 0) {
            throw Refusal.unavailable(
                    "the metadata leader has just been elected: try again in a moment");
        }
        if (!row.inMaintenance()) {
            Optional<String> risk = new MaintenanceRule(tables, leader, c.server()).risk(c.check());
            if (risk.isPresent()) {
                throw Refusal.conflict(
                        "server '%s' cannot enter maintenance mode: %s"
                                .formatted(c.server(), risk.get()));
            }
            if (c.check() != MaintenanceWindow.Check.NONE) {
                new LastPathRule(tables, leader, row).check("enter maintenance mode");
            }
        }
        long since = row.inMaintenance() ? row.maintenance().orElseThrow().sinceMillis() : now;
        return change(
                tables,
                row,
                Optional.of(
                        new MaintenanceWindow(
                                since, now + c.duration().toMillis(), c.check(), false)));
    }

    static Plan exit(TablesView tables, Command.ExitMaintenance c) {
        return change(tables, Views.server(tables, c.server()), Optional.empty());
    }

    /** Changes nothing if the window has been renewed or ended since the leader saw it run out. */
    static Plan expire(TablesView tables, Command.ExpireMaintenance c) {
        ServerRow row = Views.server(tables, c.server());
        return change(
                tables,
                row,
                row.maintenance()
                        .map(window ->
                                window.untilMillis() == c.untilMillis()
                                        ? window.asExpired()
                                        : window));
    }

    private static Plan change(TablesView tables, ServerRow row, Optional<MaintenanceWindow> next) {
        return next.equals(row.maintenance())
                ? Plan.DONE
                : new Proposed(
                        new Event.MaintenanceChanged(
                                row.id(),
                                row.maintenance(),
                                next,
                                MaintenanceRule.inMaintenance(tables)));
    }

    /**
     * Refuses a lease to a server in maintenance mode if another server with a mirror of the volume
     * can take it. The code is {@code LOCKED}, on which a server asks those servers to coordinate,
     * and forwards its clients' I/O there.
     */
    static void checkLease(
            TablesView tables, LeaderView leader, VolumeRow volume, ServerId server) {
        if (!Views.server(tables, server).inMaintenance()) {
            return;
        }
        VolumeView view = Views.volume(tables, volume.id()).orElseThrow();
        // Only a server with an in-sync mirror is asked to take over a volume for a resync.
        if (!view.extents().stream().allMatch(extent -> isInSyncElsewhere(tables, extent))) {
            return;
        }
        ServerReport own = leader.report(server);
        for (ServerRow other : view.servers().values()) {
            ServerReport report = leader.reports().get(other.id());
            if (other.inService()
                    && report != null
                    && !LeaseAvoidance.isAvoided(leader, other.id())
                    && own.unreached().stream().noneMatch(u -> u.server().equals(other.id()))
                    && KeyHolders.canServe(leader.reports(), volume, other.id())) {
                throw new Refusal(
                        ErrorCode.LOCKED,
                        "server '%s' is in maintenance mode, so another server must coordinate volume '%s'"
                                .formatted(server, volume.name()));
            }
        }
    }

    /** Whether an extent has a reachable in-sync mirror on a server outside maintenance mode. */
    private static boolean isInSyncElsewhere(TablesView tables, ExtentRow extent) {
        return Availability.online(tables, extent).stream()
                .map(mirror -> Views.serverOf(tables, mirror))
                .anyMatch(at -> !Views.server(tables, at).inMaintenance());
    }
}
