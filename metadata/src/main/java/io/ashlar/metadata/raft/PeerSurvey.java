package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Asks metadata peers what they do, all at once, and those that their logs name. It can be read at
 * any time; who has not answered yet is busy. Thread-safe.
 */
public final class PeerSurvey {

    private final Function<HostPort, GroupInfo> ask;
    private final Map<HostPort, GroupInfo> infos = new HashMap<>();
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private final List<HostPort> known;
    private int inFlight;
    private boolean confirmed;

    /** Begins to ask. */
    PeerSurvey(Collection<HostPort> known, Function<HostPort, GroupInfo> ask) {
        this.known = List.copyOf(known);
        this.ask = ask;
        askAlso(known);
    }

    /** Begins to ask the same once more. */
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
        // Not a virtual one: the first calls load classes, which keeps its carrier.
        Thread.ofPlatform()
                .daemon()
                .name("survey-" + peer)
                .start(() -> remember(peer, ask.apply(peer)));
    }

    /**
     * Who said that it leads while most others say nothing. By now, a second later, it may have
     * noticed that itself.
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

    /** Completes, with true, when all have answered, or will not. */
    public CompletableFuture<Boolean> over() {
        return over.copy();
    }

    /** What they have said when it is over, or after this time. */
    Map<HostPort, GroupInfo> infos(long seconds) {
        var _ = over().completeOnTimeout(false, seconds, TimeUnit.SECONDS).join();
        return infos();
    }

    private synchronized Map<HostPort, GroupInfo> infos() {
        return Map.copyOf(infos);
    }

    /** What each has said until now, by address. */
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
