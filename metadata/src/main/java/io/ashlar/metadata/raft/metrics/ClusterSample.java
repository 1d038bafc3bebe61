package io.ashlar.metadata.raft.metrics;

import static java.util.stream.Collectors.toSet;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Meaning;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.HealthStatus;
import io.ashlar.metadata.catalog.health.ClusterHealth;
import io.ashlar.metadata.catalog.health.HostHealth;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The leader's metrics for the whole cluster. They also cover volumes that are not in use and so
 * have no coordinator.
 */
record ClusterSample(
        @Meaning("Volumes that exist.") int volumes,
        @Meaning("Volumes with fewer usable mirrors than they should have.") int volumesDegraded,
        @Meaning("Volumes that cannot be served, because a mirror, a parent or a key is missing.")
                int volumesUnavailable,
        @Meaning("Available volumes whose writes wait or fail.") int volumesUnwritable,
        @Meaning("Volumes whose writes wait, because they have fewer copies than their minimum.")
                int volumesBelowMinCopies,
        @Meaning("Extents of which a mirror is being replaced or moved.") int extentsMoving,
        @Meaning("Moves of mirrors that the balancer, a device drain or an operator has started.")
                int mirrorMoves,
        @Meaning("The estimated size of the mirrors that those moves copy.") long mirrorMoveBytes,
        @Meaning("1 if the balancer is on.") boolean balancerEnabled,
        @Meaning("Devices that are being drained.") int devicesDraining,
        @Meaning("Servers with a session.") int serversAlive,
        @Meaning("Servers whose session has ended.") int serversExpired,
        @Meaning("Servers that are being drained.") int serversDraining,
        @Meaning("Devices that have failed.") int devicesFailed,
        @Meaning("Devices that are much slower than the others of their class.") int devicesSlow,
        @Meaning("Backup schedules that exist.") int backupSchedules,
        @Meaning("Runners with a session.") int runnersAlive,
        @Meaning("Servers in maintenance mode.") int serversInMaintenance,
        @Meaning("Degraded volumes that lack only mirrors on servers in maintenance mode.")
                int volumesDegradedByMaintenance,
        @Meaning("Paths that NVMe hosts have connected.") int nvmePaths,
        @Meaning("Paths to live servers that NVMe hosts have lacked for 30 seconds.")
                int nvmePathsMissing,
        @Meaning("Paths on which an NVMe host with a secret has not authenticated.")
                int nvmePathsUnauthenticated,
        @Meaning("Live servers with an NVMe address whose paths are unknown.")
                int nvmeServersUnreported,
        @Meaning("Replication groups, in any role.") int replicationGroups,
        @Meaning("The age of the content of the replica that is furthest behind.")
                double replicationLagSeconds) {

    static ClusterSample of(TablesView tables, GroupState group) {
        List<ServerRow> servers = tables.servers().rows();
        List<DeviceRow> devices = tables.devices().rows();
        Set<ServerId> alive =
                servers.stream().filter(ServerRow::alive).map(ServerRow::id).collect(toSet());
        HealthStatus status = HealthStatus.of(tables, group, Set.of());
        ClusterHealth health = status.health();
        int inMaintenance = count(servers, ServerRow::inMaintenance);
        List<MirrorMove> moves = new ArrayList<>();
        tables.unsettled()
                .scan((id, _) ->
                        tables.extents().get(id).flatMap(ExtentRow::move).ifPresent(moves::add));
        HostHealth hosts = status.hosts();
        List<ReplicationRow> groups = tables.table(Schema.REPLICATIONS).rows();
        return new ClusterSample(
                tables.tally().volumes(),
                health.degraded().size(),
                health.outages().unavailable(),
                health.outages().unwritable(),
                health.belowMinCopies(),
                status.shortage().moving(),
                moves.size(),
                moves.stream().mapToLong(MirrorMove::bytes).sum(),
                tables.cluster().balancerEnabled(),
                count(devices, DeviceRow::draining),
                alive.size(),
                count(servers, row -> row.state() == ServerState.EXPIRED),
                count(servers, ServerRow::draining),
                count(devices, row -> row.state() == DeviceState.FAILED),
                count(devices, row -> row.slow() && row.online() && alive.contains(row.server())),
                tables.jobs().rows().size(),
                RunnerRow.processes(tables.runners().rows()).size(),
                inMaintenance,
                inMaintenance == 0 ? 0 : degradedByMaintenance(tables, health.degraded()),
                hosts.connectedPaths(),
                hosts.missingPaths(),
                hosts.unauthenticatedPaths(),
                hosts.unreportedServers(),
                groups.size(),
                groups.stream()
                                .mapToLong(row -> row.lagMillis(group.observed().nowMillis()))
                                .max()
                                .orElse(0)
                        / 1e3);
    }

    private static int degradedByMaintenance(TablesView tables, Set<VolumeId> degraded) {
        return count(
                List.copyOf(degraded),
                id ->
                        MaintenanceRule.lacksOnlyMirrorsInMaintenance(
                                tables, tables.volumes().get(id).orElseThrow()));
    }

    private static <T> int count(List<T> rows, Predicate<T> which) {
        return (int) rows.stream().filter(which).count();
    }
}
