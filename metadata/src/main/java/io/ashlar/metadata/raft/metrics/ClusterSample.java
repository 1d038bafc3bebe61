package io.ashlar.metadata.raft.metrics;

import static java.util.stream.Collectors.toSet;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.metrics.Meaning;
import io.ashlar.metadata.catalog.Shortage;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The leader's metrics for the whole cluster. They also cover volumes that are not in use and so
 * have no coordinator.
 */
record ClusterSample(
        @Meaning("Volumes that exist.") int volumes,
        @Meaning("Volumes with fewer mirrors in sync, on living servers, than they should have.")
                int volumesDegraded,
        @Meaning("Volumes of which some extent has no mirror in sync on a living server.")
                int volumesUnavailable,
        @Meaning("Extents of which a mirror is being replaced or moved.") int extentsMoving,
        @Meaning("Servers with a session.") int serversAlive,
        @Meaning("Servers whose session has ended.") int serversExpired,
        @Meaning("Servers that are being drained.") int serversDraining,
        @Meaning("Devices that have failed.") int devicesFailed,
        @Meaning("Backup schedules that exist.") int backupSchedules,
        @Meaning("Runners with a session.") int runnersAlive) {

    static ClusterSample of(TablesView tables) {
        List<ServerRow> servers = tables.servers().rows();
        List<DeviceRow> devices = tables.devices().rows();
        Set<ServerId> alive =
                servers.stream()
                        .filter(row -> row.state() == ServerState.ALIVE)
                        .map(ServerRow::id)
                        .collect(toSet());
        Shortage shortage =
                Shortage.of(
                        tables,
                        devices.stream()
                                .filter(device -> !alive.contains(device.server()))
                                .map(DeviceRow::id)
                                .collect(toSet()));
        return new ClusterSample(
                tables.tally().volumes(),
                shortage.degraded().size(),
                shortage.unavailable().size(),
                shortage.moving(),
                alive.size(),
                count(servers, row -> row.state() == ServerState.EXPIRED),
                count(servers, ServerRow::draining),
                count(devices, row -> row.state() == DeviceState.FAILED),
                tables.jobs().rows().size(),
                tables.runners().rows().size());
    }

    private static <T> int count(List<T> rows, Predicate<T> which) {
        return (int) rows.stream().filter(which).count();
    }
}
