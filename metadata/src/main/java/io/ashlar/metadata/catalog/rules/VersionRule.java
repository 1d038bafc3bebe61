package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps an upgrade reversible until it is finalized, and the previous release out of the cluster
 * afterwards. See {@link ClusterVersion}.
 */
public final class VersionRule {

    /**
     * The metadata peers and servers that delay the end of an upgrade, named for display.
     *
     * @param outdated those that run an older release
     * @param unreachable those whose release is unknown
     */
    public record Obstacles(List<String> outdated, List<String> unreachable) {}

    private VersionRule() {}

    /** Refuses an event that the release of the cluster version could not apply. */
    public static void check(TablesView tables, Event event) {
        ClusterVersion needed = ClusterVersion.ofLevel(event.level());
        if (!tables.version().isAtLeast(needed) && !setsVersion(event.unwrapped())) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "this change needs cluster version %s, and the cluster has %s: upgrade all metadata peers and servers, then run 'ashlar cluster finalize', which rules out a rollback"
                            .formatted(needed, tables.version()));
        }
    }

    private static boolean setsVersion(Event event) {
        return event instanceof Event.ClusterFormed || event instanceof Event.VersionRaised;
    }

    /** Refuses the registration of a server that is older than the cluster version. */
    public static void checkServer(TablesView tables, ServerId server, int level) {
        ClusterVersion version = tables.version();
        // Servers of release 0.3.0 send their level only with heartbeats.
        if (version != ClusterVersion.V0_3_0 && level < version.serverLevel()) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "the cluster has version %s, and server '%s' runs an older release: start it as %1$s or later"
                            .formatted(version, server));
        }
    }

    /**
     * Refuses to finalize an upgrade that may not have reached every process.
     *
     * @param force whether to accept unreachable processes
     */
    public static void checkUpgraded(TablesView tables, LeaderView leader, boolean force) {
        leader.requireReports(tables);
        Obstacles found = obstacles(tables, leader);
        if (!found.outdated().isEmpty()) {
            throw new Refusal(
                    ErrorCode.WRONG_VERSION,
                    "the upgrade cannot be finalized until these processes run %s: %s"
                            .formatted(ClusterVersion.LATEST, String.join(", ", found.outdated())));
        }
        if (!force && !found.unreachable().isEmpty()) {
            throw Refusal.conflict(
                    "the upgrade cannot be finalized while these processes are unreachable: %s. Start or remove them, or use --force, after which they can only return as %s"
                            .formatted(
                                    String.join(", ", found.unreachable()), ClusterVersion.LATEST));
        }
    }

    public static Obstacles obstacles(TablesView tables, LeaderView leader) {
        List<String> outdated = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (String peer : leader.peers()) {
            Integer level = leader.levels().get(peer);
            if (level == null || level < ClusterVersion.LATEST.level()) {
                (level == null ? unreachable : outdated).add("metadata peer " + peer);
            }
        }
        for (ServerRow server : tables.servers().rows()) {
            ServerReport report = leader.reports().get(server.id());
            if (report == null || !server.alive()) {
                unreachable.add("server " + server.id());
            } else if (report.level() < ClusterVersion.LATEST.serverLevel()) {
                outdated.add("server " + server.id());
            }
        }
        return new Obstacles(outdated, unreachable);
    }
}
