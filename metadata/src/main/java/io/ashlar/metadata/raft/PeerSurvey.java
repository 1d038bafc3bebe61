package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Queries the state of all metadata peers concurrently. It starts with the known peers, and also
 * queries any further peers that their answers name. The results can be read at any time; a peer
 * that has not answered yet is {@code BUSY}. Thread-safe.
 */
public final class PeerSurvey {

    private final Function<HostPort, GroupInfo> ask;
    private final Map<HostPort, GroupInfo> infos = new HashMap<>();
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private final Supplier<List<HostPort>> known;
    private int inFlight;
    private boolean confirmed;

    /** Starts the queries. */
    PeerSurvey(Collection<HostPort> known, Function<HostPort, GroupInfo> ask) {
        this(() -> List.copyOf(known), ask);
    }

    /** Starts the queries, and reads the addresses again for each further round. */
    PeerSurvey(Supplier<List<HostPort>> known, Function<HostPort, GroupInfo> ask) {
        this.known = known;
        this.ask = ask;
        askAlso(known.get());
    }

    /** Starts a new round of queries to the same peers. */
    public PeerSurvey again() {
        return new PeerSurvey(known, ask);
    }

    private synchronized void askAlso(Collection<HostPort> peers) {
        for (HostPort peer : peers) {
            if (infos.putIfAbsent(peer, GroupInfo.BUSY) == null) {
                begin(peer);
            }
        }
        if (inFlight == 0 && !confirmed) {
            confirmed = true;
            leaderWithoutMajority().ifPresent(this::begin);
        }
        if (inFlight == 0) {
            over.complete(true);
        }
    }

    private void begin(HostPort peer) {
        inFlight++;
        // A platform thread: the first calls load classes, which would pin a carrier thread.
        Thread.ofPlatform()
                .daemon()
                .name("survey-" + peer)
                .start(() -> remember(peer, ask.apply(peer)));
    }

    /**
     * Returns a peer that claims to lead although most peers have not answered. It is queried
     * again, because it may have stepped down in the meantime.
     */
    private Optional<HostPort> leaderWithoutMajority() {
        long members = infos.values().stream().filter(GroupInfo.Member.class::isInstance).count();
        return members > infos.size() / 2
                ? Optional.empty()
                : infos.keySet().stream()
                        .filter(peer -> infos.get(peer) instanceof GroupInfo.Member m && m.leads())
                        .findFirst();
    }

    private synchronized void remember(HostPort peer, GroupInfo peerInfo) {
        infos.put(peer, peerInfo);
        inFlight--;
        askAlso(
                peerInfo instanceof GroupInfo.Member member
                        ? member.peers().stream().map(Group::address).toList()
                        : List.of());
    }

    /**
     * Returns a future that completes with true when every query has been answered or has failed.
     */
    public CompletableFuture<Boolean> over() {
        return over.copy();
    }

    /** Returns the peers' states once all have answered, or as they are after the timeout. */
    public List<PeerState> peersWithin(Duration timeout) {
        var _ = over().completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS).join();
        return peers();
    }

    /** Returns the answers once all queries have ended, or after the timeout. */
    Map<HostPort, GroupInfo> infos(long seconds) {
        var _ = over().completeOnTimeout(false, seconds, TimeUnit.SECONDS).join();
        return infos();
    }

    private synchronized Map<HostPort, GroupInfo> infos() {
        return Map.copyOf(infos);
    }

    /** Returns the states known so far, sorted by address. */
    public List<PeerState> peers() {
        Map<HostPort, GroupInfo> current = infos();
        long committed =
                GroupAdminClient.leader(current).map(leader -> leader.log().committed()).orElse(0L);
        return current.entrySet().stream()
                .map(peerInfo -> state(peerInfo.getKey(), peerInfo.getValue(), committed))
                .sorted(Comparator.comparing(peer -> peer.address().toString()))
                .toList();
    }

    private static PeerState state(HostPort address, GroupInfo peerInfo, long committed) {
        return switch (peerInfo) {
            case GroupInfo.Unavailable(PeerState.Role role, String why) ->
                    new PeerState(address, role, 0, why);
            case GroupInfo.Empty _ ->
                    new PeerState(
                            address, PeerState.Role.NEW, committed, "waits with an empty disk");
            case GroupInfo.Member member when member.leads() ->
                    new PeerState(address, PeerState.Role.LEADER, 0, "leads");
            case GroupInfo.Member member -> {
                long behind = Math.max(0, committed - member.log().last());
                yield new PeerState(
                        address,
                        PeerState.Role.FOLLOWER,
                        behind,
                        behind == 0 ? "follows" : behind + " entries behind");
            }
        };
    }
}
