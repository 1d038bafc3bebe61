package io.ashlar.ops.machine;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.machine.ClusterUnits.Instance;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.systemd.Unit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Restarts the running daemons one at a time, in the order of an upgrade. The next one follows only
 * when the cluster has its full redundancy again, and the first failure ends the procedure.
 *
 * @param peers each call probes the members of the metadata group
 */
public record RollingRestart(
        ClusterUnits units, MetadataClient metadata, Supplier<List<PeerState>> peers, Check check) {
    /** If this command is interrupted, repairs resume after this time. */
    private static final Duration MAINTENANCE = Duration.ofHours(1);

    /** Returns the warnings of maintenance mode. */
    public List<Warning> run() {
        List<String> obstacles = obstacles();
        if (!obstacles.isEmpty()) {
            throw new StorageException(
                    ErrorCode.CONFLICT, "nothing was restarted: " + String.join("; ", obstacles));
        }
        awaitPeers();
        for (Instance peer : running(Unit.METADATA)) {
            units.restart(peer);
            awaitPeers();
        }
        List<Warning> warnings = new ArrayList<>();
        running(Unit.SERVER).forEach(server -> restartServer(server, warnings));
        // One machine at a time, because its runner and its API may be one process.
        Stream.concat(running(Unit.RUNNER).stream(), running(Unit.API).stream())
                .sorted(Comparator.comparing(Instance::machine))
                .forEach(units::restart);
        return warnings;
    }

    private List<Instance> running(Unit unit) {
        return units.select(unit, state -> !state.stopped());
    }

    private List<String> obstacles() {
        if (!units.unreachable().isEmpty()) {
            return units.unreachable();
        }
        List<String> found = new ArrayList<>(units.mistakes());
        List<String> machines = running(Unit.SERVER).stream().map(Instance::machine).toList();
        for (ServerRow row : servers()) {
            if (!row.alive()) {
                found.add("server '%s' is down".formatted(row.id()));
            } else if (row.inMaintenance()) {
                found.add(
                        "server '%1$s' is in maintenance mode: run 'ashlar server maintenance exit %1$s'"
                                .formatted(row.id()));
            } else if (!machines.contains(row.id().name())) {
                found.add(
                        "server '%s' does not run as ashlar-server on a machine of the same name"
                                .formatted(row.id()));
            }
        }
        List<PeerState> group = peers.get();
        group.stream()
                .filter(peer -> !peer.isReachable())
                .forEach(peer -> found.add("the metadata peer " + peer + " is down"));
        if (found.isEmpty() && group.size() > running(Unit.METADATA).size()) {
            found.add("not all metadata peers run as ashlar-metadata on the cluster's machines");
        }
        return found;
    }

    /** A busy group's followers always lag a little, so they may catch up at different polls. */
    private void awaitPeers() {
        Polling polling = new Polling();
        Set<HostPort> caughtUp = new HashSet<>();
        while (true) {
            List<PeerState> group = Answers.retryWhileUnavailable(peers);
            // Without a leader, no peer is reported as behind.
            if (group.stream().anyMatch(peer -> peer.role() == PeerState.Role.LEADER)) {
                group.stream()
                        .filter(PeerState::isCaughtUp)
                        .map(PeerState::address)
                        .forEach(caughtUp::add);
                if (group.stream()
                        .allMatch(
                                peer -> peer.isReachable() && caughtUp.contains(peer.address()))) {
                    return;
                }
            }
            if (polling.exceeds(units.timeout())) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE, "the metadata peers have not caught up: " + group);
            }
            polling.pause();
        }
    }

    private List<ServerRow> servers() {
        return metadata.listServers().servers();
    }

    /**
     * A busy server's session can expire while it looks for a new leader. If the server stays down,
     * the check of maintenance mode decides whether the restart continues.
     */
    private void awaitSessions() {
        Polling.until(units.timeout(), () -> servers().stream().allMatch(ServerRow::alive));
    }

    private void restartServer(Instance server, List<Warning> warnings) {
        awaitSessions();
        // The machine's metadata peer keeps running, so the quorum needs no check.
        warnings.addAll(maintenance(server).enter(MAINTENANCE, check, List.of()).problems());
        units.restart(server);
        warnings.addAll(maintenance(server).exit().problems());
    }

    private ServerMaintenance maintenance(Instance server) {
        return new ServerMaintenance(metadata, new ServerId(server.machine()), units.timeout());
    }
}
