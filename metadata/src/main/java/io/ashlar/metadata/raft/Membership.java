package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an operator's changes to the metadata group: removing a peer, adding one, and transferring
 * leadership. Each operation blocks, and returns the group's resulting fault tolerance.
 */
public final class Membership {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final int ATTEMPTS = 20;
    private static final long RETRY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /**
     * The most entries that the target of a leadership transfer may lack. There is a limit because
     * all changes wait while the target catches up.
     */
    private static final long MAX_TRANSFER_LAG = 1_000;

    private final List<HostPort> known;
    private final Optional<TlsFiles> tls;
    private final GroupAdminClient admin;

    /**
     * The result of a leadership transfer.
     *
     * @param peer the new leader's address
     * @param pause the longest latency of a query during the transfer
     */
    public record Lead(HostPort peer, Duration pause, Strength strength) {}

    /**
     * Creates a client for a group.
     *
     * @param known the addresses of some of the group's peers, of which at least one must answer
     * @param tls the TLS files, which are required if the group uses TLS
     */
    public Membership(List<HostPort> known, Optional<TlsFiles> tls) {
        this.known = List.copyOf(known);
        this.tls = tls;
        this.admin = new GroupAdminClient(tls);
    }

    /**
     * Removes a peer from the group, whether or not it is running. A majority of the remaining
     * peers must be available.
     *
     * @param acceptRisk whether to proceed even if a majority of the remaining peers seems to be
     *     unavailable. They may be able to reach each other although this client cannot reach them.
     *     If they cannot, the group is unavailable until they can
     * @throws StorageException {@code NOT_FOUND} if the address is not a peer, {@code INVALID} if
     *     it is the only peer, {@code CONFLICT} if the others have no majority, {@code UNAVAILABLE}
     *     if the group has no leader or does not commit the change in time
     */
    public Strength remove(HostPort gone, boolean acceptRisk) {
        boolean asked = false;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Map<HostPort, GroupInfo> infos = admin.poll(known);
            Optional<GroupInfo.Member> leader = GroupAdminClient.leader(infos);
            if (leader.isPresent()) {
                List<RaftPeer> peers = leader.get().peers();
                List<RaftPeer> remaining =
                        peers.stream().filter(peer -> !Group.address(peer).equals(gone)).toList();
                Strength left = Strength.of(remaining, infos);
                if (asked && remaining.size() == peers.size()) {
                    return left;
                }
                check(gone, peers, remaining);
                if (left.spare() < 0 && !acceptRisk) {
                    throw new StorageException(
                            ErrorCode.CONFLICT,
                            "without %s the metadata group would lose its majority, because %s does not answer: bring back or remove that peer first, or use --accept-risk if it is unreachable only from this machine"
                                    .formatted(gone, left.absent()));
                }
                asked = true;
                try {
                    admin.change(leader.get(), remaining);
                } catch (IOException e) {
                    LOG.debug("{} has not been removed yet", gone, e);
                }
            }
            LockSupport.parkNanos(RETRY_INTERVAL_NANOS);
        }
        throw noLeader();
    }

    private static void check(HostPort gone, List<RaftPeer> peers, List<RaftPeer> remaining) {
        if (remaining.size() == peers.size()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "%s is not a metadata peer: the peers are %s"
                            .formatted(gone, peers.stream().map(Group::address).toList()));
        }
        if (remaining.isEmpty()) {
            throw StorageException.invalid(
                    gone + " is the only metadata peer and holds the only copy of the tables");
        }
    }

    /**
     * Waits until a peer that was started with an empty directory is a member. The peer joins by
     * itself; this method diagnoses why it cannot.
     *
     * @throws StorageException with the cause and the remedy, if the peer cannot join
     */
    public Strength add(PeerAddress peer) {
        List<HostPort> others =
                known.stream().filter(address -> !address.equals(peer.address())).toList();
        JoinDiagnosis diagnosis =
                new JoinDiagnosis(peer, withClient(others, MetadataClient::peers));
        while (true) {
            Map<HostPort, GroupInfo> infos = admin.poll(others);
            GroupInfo.Member leader = GroupAdminClient.leader(infos).orElseThrow(this::noLeader);
            if (diagnosis.hasJoined(leader, admin.probeAndAsk(peer.address()), System.nanoTime())) {
                return Strength.of(leader.peers(), infos);
            }
            LockSupport.parkNanos(RETRY_INTERVAL_NANOS);
        }
    }

    /**
     * Transfers leadership to a peer, for example before the leader's machine is shut down.
     *
     * @param name the peer's id or address
     * @throws StorageException {@code NOT_FOUND} if there is no such peer, {@code UNAVAILABLE} if
     *     it cannot become the leader now
     */
    public Lead transfer(String name) {
        return withClient(known, client -> transfer(client, find(name, client.peers())));
    }

    private Lead transfer(RaftMetadataClient client, HostPort to) {
        Map<HostPort, GroupInfo> infos = admin.poll(known);
        GroupInfo.Member leader = GroupAdminClient.leader(infos).orElseThrow(this::noLeader);
        Duration pause = Duration.ZERO;
        if (!leader.id().equals(Group.peerId(to))) {
            if (!(infos.get(to) instanceof GroupInfo.Member target)
                    || target.log().last() + MAX_TRANSFER_LAG < leader.log().committed()) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        to
                                + " cannot lead now because it is unreachable or too far behind: "
                                + "see 'ashlar status'");
            }
            pause = handOver(client, leader, to);
        }
        return new Lead(to, pause, Strength.of(leader.peers(), infos));
    }

    /** Transfers leadership while querying the group in a loop, and returns the longest latency. */
    private Duration handOver(RaftMetadataClient client, GroupInfo.Member leader, HostPort to) {
        CompletableFuture<Optional<IOException>> failure =
                CompletableFuture.supplyAsync(() -> admin.transfer(leader, to));
        long longest = 0;
        boolean over;
        do {
            over = failure.isDone(); // read first, so that the new leader answers the last query
            long asked = System.nanoTime();
            client.peers();
            longest = Math.max(longest, System.nanoTime() - asked);
        } while (!over);
        failure.join()
                .ifPresent(e -> {
                    throw new StorageException(
                            ErrorCode.UNAVAILABLE,
                            "%s did not become the leader in time; try again".formatted(to),
                            e);
                });
        return Duration.ofNanos(longest);
    }

    private static HostPort find(String name, List<String> peers) {
        return peers.stream()
                .filter(peer ->
                        peer.equals(name)
                                || peer.startsWith(name + "@")
                                || peer.endsWith("@" + name))
                .findFirst()
                .map(PeerAddress::addressOf)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "'%s' is not a metadata peer: the peers are %s"
                                        .formatted(name, peers)));
    }

    private <T> T withClient(List<HostPort> to, Function<RaftMetadataClient, T> action) {
        try (RaftMetadataClient client =
                new RaftMetadataClient(to, RaftMetadataClient.DEFAULT_LIMIT, tls)) {
            return action.apply(client);
        }
    }

    private StorageException noLeader() {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "the metadata group at %s has no leader, or its peers do not agree: check that a majority of them is running"
                        .formatted(known));
    }
}
