package io.ashlar.ops.machine;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.MaintenanceWindow.Check;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.raft.Strength;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.volume.BlockedCopies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Takes a server into maintenance mode before a reboot, and out of it afterwards. Each operation
 * returns only when the next step is safe, and may be repeated.
 */
public final class ServerMaintenance {

    /** The most volumes that a message names. */
    private static final int MAX_NAMED = 10;

    /** The longest wait for NVMe hosts. The leader stops expecting them before it is over. */
    private static final Duration RECONNECT_TIMEOUT = KnownPaths.GRACE_PERIOD.multipliedBy(2);

    /** How long to wait for the metadata peers' states. Only a frozen peer uses all of it. */
    private static final long PEER_TIMEOUT_SECONDS = 5;

    private final MetadataClient metadata;
    private final ServerId server;
    private final Duration timeout;
    private final Polling polling = new Polling();

    /** Prepares one operation, which waits at most {@code timeout} in total. */
    public ServerMaintenance(MetadataClient metadata, ServerId server, Duration timeout) {
        this.metadata = metadata;
        this.server = server;
        this.timeout = timeout;
    }

    /** Waits for a probe of the metadata peers, and returns the states of the group's members. */
    public static List<PeerState> memberStates(
            Function<Duration, List<PeerState>> probe, MetadataClient metadata) {
        List<HostPort> members = metadata.peers().stream().map(PeerAddress::addressOf).toList();
        return probe.apply(Duration.ofSeconds(PEER_TIMEOUT_SECONDS)).stream()
                .filter(peer -> members.contains(peer.address()))
                .toList();
    }

    /**
     * Enters maintenance mode, and waits until the server has handed its leases over.
     *
     * @param peers the states of the metadata peers; empty if they are unknown
     */
    public MaintenanceReport enter(Duration duration, Check check, List<PeerState> peers) {
        List<Warning> warnings = enterWithoutWaiting(duration, check, peers);
        Answer.MaintenanceStatus status =
                await(now ->
                        !now.server().inMaintenance()
                                || (now.leases().isEmpty() && now.risk().isEmpty()));
        if (!status.server().inMaintenance()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "the maintenance mode of server '%s' expired or was ended meanwhile: do not stop the server"
                            .formatted(server));
        }
        if (!status.leases().isEmpty() || !status.risk().isEmpty()) {
            String obstacle =
                    status.risk().isEmpty()
                            ? "it still coordinates " + names(status.leases())
                            : status.risk();
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "server '%1$s' is in maintenance mode, but cannot be stopped yet: %2$s; repeat the command, or cancel with 'ashlar server maintenance exit %1$s'"
                            .formatted(server, obstacle));
        }
        return MaintenanceReport.of(status, warnings);
    }

    /** Enters maintenance mode, and returns the warnings. The server must not be stopped yet. */
    public List<Warning> enterWithoutWaiting(
            Duration duration, Check check, List<PeerState> peers) {
        List<Warning> warnings = checkMetadataPeers(status().server(), check, peers);
        submit(new Command.EnterMaintenance(server, duration, check));
        return warnings;
    }

    /**
     * Waits for the NVMe hosts to reconnect, so that the next server is not refused. A host that
     * does not come is only a warning: the next server is refused if it has that host's last path.
     */
    private List<Warning> awaitHosts(ServerRow row) {
        if (row.nvme().isEmpty()) {
            return List.of();
        }
        Answer.ServerPaths paths =
                new Polling()
                        .await(
                                RECONNECT_TIMEOUT,
                                this::paths,
                                now -> !now.connecting() || polling.exceeds(timeout));
        List<String> messages = new ArrayList<>(paths.missing());
        if (paths.connecting()) {
            messages.add(
                    "not all NVMe hosts have connected to server '%s' yet: see 'ashlar status' in a minute"
                            .formatted(server));
        }
        return messages.stream()
                .map(message -> new Warning(ProblemKind.HOST_PATHS.id(), server.name(), message))
                .toList();
    }

    private Answer.ServerPaths paths() {
        return Answers.retryWhileUnavailable(
                () -> metadata.ask(new Query.ShowServerPaths(server), Answer.ServerPaths.class));
    }

    /**
     * Refuses to stop a machine whose metadata peer is needed for the quorum. A machine can have
     * several addresses, so if no peer has the server's, the result is a warning.
     */
    private List<Warning> checkMetadataPeers(ServerRow row, Check check, List<PeerState> peers) {
        List<HostPort> down =
                peers.stream().filter(peer -> !peer.votes()).map(PeerState::address).toList();
        if (down.isEmpty() || new Strength(peers.size(), down).spare() > 0) {
            return List.of();
        }
        String risk =
                "the metadata group loses its quorum if one more peer stops, because these peers are down: "
                        + down.stream().map(HostPort::toString).collect(Collectors.joining(", "));
        if (check != Check.NONE
                && peers.stream()
                        .anyMatch(peer ->
                                peer.votes()
                                        && peer.address()
                                                .host()
                                                .equals(row.peerAddress().host()))) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "server '%s' shares its machine with a metadata peer, and %s; start them first, or skip the check with --force"
                            .formatted(server, risk));
        }
        return List.of(new Warning(ProblemKind.PEERS.id(), server.name(), risk));
    }

    /**
     * Waits for the server to return, ends maintenance mode, and waits until its mirrors are in
     * sync and its NVMe hosts have reconnected. Ending the mode any earlier would start the repair
     * of a server that is still booting.
     */
    public MaintenanceReport exit() {
        Answer.MaintenanceStatus status = await(now -> now.server().alive());
        if (!status.server().alive()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "server '%s' is still down, so nothing was changed: start it and repeat the command, or use --no-wait if it will not return"
                            .formatted(server));
        }
        submit(new Command.ExitMaintenance(server));
        status = await(this::inSync);
        if (!status.server().alive()) {
            throw notInSync("it is down again");
        }
        if (!status.failed().isEmpty()) {
            throw notInSync("a failed device holds mirrors of " + names(status.failed()));
        }
        if (!status.resyncing().isEmpty()) {
            throw notInSync("it is still resyncing " + names(status.resyncing()));
        }
        return MaintenanceReport.of(status, awaitHosts(status.server()));
    }

    /** Throws if a resync that it waits for cannot finish. */
    private boolean inSync(Answer.MaintenanceStatus status) {
        if (!status.resyncing().isEmpty()) {
            BlockedCopies.read(metadata).checkResyncs(at -> at.server().equals(server));
        }
        return status.server().alive() && status.resyncing().isEmpty();
    }

    /** Ends maintenance mode, whatever the server's state. */
    public MaintenanceReport exitWithoutWaiting() {
        submit(new Command.ExitMaintenance(server));
        return MaintenanceReport.of(status(), List.of());
    }

    private StorageException notInSync(String obstacle) {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "server '%1$s' has left maintenance mode, but %2$s: see 'ashlar explain %1$s', and repeat the command before you stop another server"
                        .formatted(server, obstacle));
    }

    static String names(List<String> volumes) {
        String more =
                volumes.size() > MAX_NAMED ? " and " + (volumes.size() - MAX_NAMED) + " more" : "";
        return (volumes.size() == 1 ? "volume " : "volumes ")
                + volumes.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + more;
    }

    /** Polls until the condition holds or the time is up, and returns the last status. */
    private Answer.MaintenanceStatus await(Predicate<Answer.MaintenanceStatus> done) {

        return polling.await(timeout, this::status, done);
    }

    /** Retries, because the metadata leader may be on the machine that reboots. */
    private Answer.MaintenanceStatus status() {
        return Answers.retryWhileUnavailable(() ->
                metadata.ask(new Query.ShowMaintenance(server), Answer.MaintenanceStatus.class));
    }

    private void submit(Command command) {
        Answers.retryWhileUnavailable(() -> metadata.submit(command, Answer.Done.class));
    }
}
