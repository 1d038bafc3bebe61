package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.time.Polling;
import io.ashlar.dataplane.server.ServerIdentity;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.raft.ListedPeers;
import io.ashlar.metadata.raft.Membership;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.machine.LastCopies;
import io.ashlar.ops.machine.MirrorMoves;
import io.ashlar.ops.report.Warning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Takes over the peer and the server of a dead machine. The server keeps its identity, so its old
 * devices stay in the tables, as failed ones, until their mirrors are rebuilt.
 */
record Replacement(Installation machine, MachinePlan plan, ClusterAccess cluster) {

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Runs before the server's first start. The identity is written last, and marks this step as
     * done.
     */
    void takeOver() throws IOException {
        removeOldPeer();
        Optional<ServerRow> known = cluster.listServers().server(plan.server());
        if (known.isPresent()) {
            ServerRow old = known.get();
            cluster.submit(new Command.DrainServer(old.id(), false), Answer.Done.class);
            cluster.submit(new Command.ExitMaintenance(old.id()), Answer.class);
            ClusterId id = cluster.clusterId();
            machine.account()
                    .run(() -> {
                        DurableFile.replace(unfinished(), "");
                        ServerIdentity.adopt(machine.server(), old, id);
                    });
        }
    }

    /** At an unchanged address, the new peer removes the old membership itself. */
    private void removeOldPeer() {
        GroupPeers group = GroupPeers.read(cluster);
        List<HostPort> orphans = new ArrayList<>(group.named(plan.name()));
        orphans.addAll(PortProbe.blocked(group.unnamed()));
        orphans.removeAll(
                ListedPeers.read(cluster.tls()).candidates().stream()
                        .map(PeerAddress::address)
                        .toList());
        for (HostPort peer : orphans) {
            var _ = new Membership(group.addresses(), cluster.tls()).remove(peer, false);
        }
    }

    /**
     * Rebuilds the old devices' mirrors without the usual delay, and then removes these devices.
     */
    Optional<Warning> rebuild(Wait wait, Consumer<String> progress) throws IOException {
        if (!Files.exists(unfinished())) {
            return Optional.empty();
        }
        Polling.until(REPORT_TIMEOUT, this::hasReportedDevices);
        List<DeviceId> old =
                cluster.listServers().devicesOf(plan.server()).stream()
                        .filter(row -> row.state() == DeviceState.FAILED)
                        .map(DeviceRow::id)
                        .toList();
        for (DeviceId device : old) {
            Answers.submitWhenReady(
                    cluster,
                    new Command.DrainDevice(plan.server(), device, true),
                    Answer.Done.class);
        }
        List<String> lost = LastCopies.find(cluster, plan.server(), Set.of());
        if (!lost.isEmpty()) {
            return warning(
                    "the volumes %s have no current copy: see 'ashlar explain', and repeat this command when they are recovered or purged"
                            .formatted(String.join(", ", lost)));
        }
        if (!wait.enabled() && !old.isEmpty()) {
            return warning(
                    "the mirrors are being rebuilt: repeat this command without --no-wait to remove the old devices");
        }
        progress.accept("rebuilding the mirrors; this continues if the command is interrupted");
        for (DeviceId device : old) {
            new MirrorMoves(cluster).awaitDrained(device, wait, _ -> {});
            cluster.submit(new Command.RemoveDevice(plan.server(), device), Answer.Done.class);
        }
        machine.account().run(() -> Files.delete(unfinished()));
        return Optional.empty();
    }

    /** The leader refuses a drain until it knows the free space of the new devices. */
    private boolean hasReportedDevices() {
        Answer.Servers known = cluster.listServers();
        return known.devicesOf(plan.server()).stream()
                .filter(DeviceRow::online)
                .allMatch(row -> known.spaceOf(row).isPresent());
    }

    private Optional<Warning> warning(String message) {
        return Optional.of(new Warning("replacement", plan.name(), message));
    }

    private Path unfinished() {
        return machine.data().resolve("replacing");
    }
}
