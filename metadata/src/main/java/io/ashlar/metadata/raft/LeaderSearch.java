package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.raft.client.TlsDiagnosis;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds out whether the group goes on without a peer that has no leader. Thread-safe. */
final class LeaderSearch {

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** An older answer may be from an earlier time without a leader. */
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Optional<TlsFiles> tls;
    private CompletableFuture<?> search = CompletableFuture.completedFuture(false);
    private long startedNanos = System.nanoTime() - INTERVAL_NANOS;
    private OptionalLong confirmedNanos = OptionalLong.empty();

    LeaderSearch(Optional<TlsFiles> tls) {
        this.tls = tls;
    }

    /** Asks these peers again if that is due, and returns what they have answered lately. */
    synchronized boolean isLeftOut(List<HostPort> others) {
        long now = System.nanoTime();
        if (search.isDone() && now - startedNanos >= INTERVAL_NANOS) {
            startedNanos = now;
            PeerSurvey survey = new GroupAdminClient(tls).survey(others);
            search = survey.over().thenRun(() -> answered(survey.peers()));
        }
        return confirmedNanos.isPresent() && now - confirmedNanos.getAsLong() < VALID_NANOS;
    }

    private synchronized void answered(List<PeerState> peers) {
        confirmedNanos =
                peers.stream()
                                .anyMatch(peer ->
                                        peer.role() == PeerState.Role.LEADER
                                                || hasRemovedThisMachine(peer))
                        ? OptionalLong.of(System.nanoTime())
                        : OptionalLong.empty();
    }

    /** With certificates from elsewhere, all peers might refuse each other. */
    private boolean hasRemovedThisMachine(PeerState peer) {
        return TlsDiagnosis.isRefusalWithoutFault(peer.says())
                && tls.map(TlsFiles::directory).flatMap(MachineList::in).isPresent();
    }
}
