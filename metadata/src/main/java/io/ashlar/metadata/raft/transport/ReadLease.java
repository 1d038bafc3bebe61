package io.ashlar.metadata.raft.transport;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer.Division;

/**
 * Confirms for each read that this peer is still the leader. It is the leader if a majority has
 * recently accepted one of its requests. That request must belong to the current term, and must
 * have been sent at most {@link #LENGTH} before the read. {@link ElectionGuard} keeps that majority
 * from electing another leader within this time. Thread-safe.
 *
 * <p>Ratis' own leadership check is not enough, for three reasons. It is skipped if the current
 * commit index was confirmed once before. It lets a read rely on heartbeats that were sent before
 * the read arrived. It also counts a rejected heartbeat as a confirmation.
 */
public final class ReadLease {

    /** The duration of the lease: nine tenths of the shortest election timeout. */
    public static final Duration LENGTH = Duration.ofMillis(450);

    /** How long a read waits for confirmation. The client's request has timed out by then. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * How long the lease is suspended for a leadership transfer. This is longer than any transfer,
     * including the timeout of its request.
     */
    private static final Duration SUSPENSION = Duration.ofSeconds(10);

    /** The leader's side of replication to one follower. */
    interface Follower {
        /**
         * Returns whether the follower accepted a request of this term sent at or after {@code
         * nanos}.
         */
        boolean acceptedSince(long term, long nanos);

        /** Sends the follower a heartbeat now. */
        void triggerHeartbeat();
    }

    private record Waiter(BooleanSupplier confirmed, CompletableFuture<Boolean> result) {}

    private final Map<RaftPeerId, Follower> followers = new ConcurrentHashMap<>();
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private volatile long suspendedUntil = System.nanoTime();

    /** Registers a follower's appender, in place of any earlier one. */
    void register(RaftPeerId id, Follower follower) {
        followers.put(id, follower);
    }

    /**
     * Suspends the lease for a leadership transfer, because the target is then elected without
     * waiting for an election timeout. While the lease is suspended, each read must be confirmed by
     * heartbeats that were sent after the read arrived.
     */
    void suspend() {
        suspendedUntil = System.nanoTime() + SUSPENSION.toNanos();
    }

    /** Completes with whether the leader of this division may answer a read that arrived now. */
    public CompletableFuture<Boolean> confirm(Division division) {
        long now = System.nanoTime();
        long since = now - suspendedUntil < 0 ? now : now - LENGTH.toNanos();
        long term = division.getInfo().getCurrentTerm();
        BooleanSupplier confirmed = () -> hasMajority(division, term, since);
        if (confirmed.getAsBoolean()) {
            return CompletableFuture.completedFuture(true);
        }
        Waiter waiter = new Waiter(confirmed, new CompletableFuture<>());
        waiters.add(waiter);
        followers.values().forEach(Follower::triggerHeartbeat);
        accepted(); // a reply may have come before the waiter was added
        return waiter.result
                .completeOnTimeout(false, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                // The read must run neither on a replication thread nor on the timer's.
                .whenCompleteAsync((_, _) -> waiters.remove(waiter), Thread::startVirtualThread);
    }

    /** Rechecks the waiting reads after a follower has accepted a request. */
    void accepted() {
        for (Waiter waiter : waiters) {
            if (waiter.confirmed.getAsBoolean()) {
                waiter.result.complete(true);
            }
        }
    }

    private boolean hasMajority(Division division, long term, long since) {
        Predicate<RaftPeerId> accepted =
                id -> {
                    Follower follower = followers.get(id);
                    return id.equals(division.getId())
                            || (follower != null && follower.acceptedSince(term, since));
                };
        RaftConfiguration group = division.getRaftConf();
        Collection<RaftPeer> previous = group.getPreviousPeers();
        return isMajority(group.getCurrentPeers(), accepted)
                && (previous.isEmpty() || isMajority(previous, accepted));
    }

    private static boolean isMajority(Collection<RaftPeer> peers, Predicate<RaftPeerId> accepted) {
        return peers.stream().map(RaftPeer::getId).filter(accepted).count() > peers.size() / 2;
    }
}
