package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Checks which other servers this one can reach, by periodically connecting to each, completing the
 * hello exchange and disconnecting. Heartbeats do not show this: a server can reach the metadata
 * group although no other server can reach it, because it advertises a wrong address, is behind a
 * firewall, or has a certificate for another name.
 *
 * <p>Thread-safe. Callers pass in the time, in nanoseconds of any monotonic clock.
 */
public final class ReachabilityCheck implements AutoCloseable {

    /** Opens a link, and retries until stopped. */
    public interface Dialler {

        /**
         * Starts connecting, and returns an action that stops the attempts and closes the link.
         * {@code handler} may be called on any thread.
         */
        Runnable dial(ServerRow server, LinkHandler<ToPeer, FromPeer> handler);
    }

    /** The interval between checks of a reachable server. */
    private static final long HEALTHY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * How long a server must be unreachable before it is reported. A shorter failure may be only a
     * restart or an overloaded machine.
     */
    static final long REPORT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_PER_POLL = 8;

    private final ServerId self;
    private final Dialler dialler;
    private final Map<ServerId, Target> targets = new HashMap<>();

    public ReachabilityCheck(ServerId self, Dialler dialler) {
        this.self = self;
        this.dialler = dialler;
    }

    /** Connects to the live servers whose check is due. */
    public synchronized void poll(List<ServerRow> servers, long now) {
        Map<ServerId, ServerRow> alive = new HashMap<>();
        servers.stream()
                .filter(row -> row.alive() && !row.id().equals(self))
                .forEach(row -> alive.put(row.id(), row));
        targets.values()
                .removeIf(known -> {
                    ServerRow row = alive.get(known.row.id());
                    boolean replaced =
                            row == null
                                    || row.nonce() != known.row.nonce()
                                    || !row.peerAddress().equals(known.row.peerAddress());
                    if (replaced) {
                        known.disconnect();
                    }
                    return replaced;
                });
        alive.values().forEach(row -> targets.computeIfAbsent(row.id(), _ -> new Target(row, now)));
        targets.values().stream()
                .filter(n -> n.isDue(now))
                .sorted(Comparator.comparingLong(n -> n.next - now))
                .limit(MAX_PER_POLL)
                .toList()
                .forEach(n -> attempt(n, now));
    }

    /** Makes the check of a server due, because another connection to it has broken. */
    public synchronized void recheck(ServerId server, long now) {
        Optional.ofNullable(targets.get(server)).ifPresent(target -> target.next = now);
    }

    private void attempt(Target target, long now) {
        Attempt attempt = new Attempt(target, now);
        target.attempt = Optional.of(attempt);
        attempt.end.complete(dialler.dial(target.row, attempt));
    }

    private synchronized void ended(Attempt attempt, Optional<String> failure) {
        Target target = attempt.target;
        if (target.attempt.filter(attempt::equals).isEmpty()) {
            return;
        }
        target.disconnect();
        target.next =
                attempt.began
                        + (failure.isPresent() ? RETRY_INTERVAL_NANOS : HEALTHY_INTERVAL_NANOS);
        target.missingSince = failure.map(_ -> target.missingSince.orElse(attempt.began));
        failure.ifPresent(reason -> target.reason = reason);
    }

    /** Returns the live servers that have been unreachable for at least 5 s. */
    public synchronized List<ServerReport.Unreached> unreached(long now) {
        List<ServerReport.Unreached> unreached = new ArrayList<>();
        for (Target n : targets.values()) {
            n.missingSince
                    .map(since -> now - since)
                    .filter(nanos -> nanos >= REPORT_AFTER_NANOS)
                    .ifPresent(nanos ->
                            unreached.add(
                                    new ServerReport.Unreached(
                                            n.row.id(),
                                            n.row.nonce(),
                                            Duration.ofNanos(nanos),
                                            n.reason)));
        }
        return unreached;
    }

    @Override
    public synchronized void close() {
        targets.values().forEach(Target::disconnect);
        targets.clear();
    }

    /** The check state of another server. Discarded when its process or address changes. */
    private static final class Target {
        private final ServerRow row;
        private long next;
        private Optional<Attempt> attempt = Optional.empty();
        private Optional<Long> missingSince = Optional.empty();
        private String reason = "";

        Target(ServerRow row, long next) {
            this.row = row;
            this.next = next;
        }

        boolean isDue(long now) {
            return attempt.isEmpty() && now - next >= 0;
        }

        void disconnect() {
            attempt.ifPresent(current -> {
                var _ = current.end.thenAccept(Runnable::run);
            });
            attempt = Optional.empty();
        }
    }

    /** One connection attempt, which ends when the hello exchange succeeds or fails. */
    private final class Attempt implements LinkHandler<ToPeer, FromPeer> {
        private final Target target;
        private final long began;
        private final CompletableFuture<Runnable> end = new CompletableFuture<>();

        Attempt(Target target, long began) {
            this.target = target;
            this.began = began;
        }

        @Override
        public void up(PeerLink<ToPeer> link) {
            ended(this, Optional.empty());
        }

        @Override
        public void failed(String reason) {
            ended(this, Optional.of(reason));
        }
    }
}
