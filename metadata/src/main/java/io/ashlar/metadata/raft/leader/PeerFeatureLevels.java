package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.event.Event;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Which level of the log ({@link Event#level()}) the peers of the group can apply, as they say
 * themselves: an older one halts at an event that it does not know, so the leader must not write
 * one. What a peer has said counts until it says something else, also while it is away. It is asked
 * again and again. Thread-safe; asks on threads of the executor.
 */
public final class PeerFeatureLevels {

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A peer's last answer.
     *
     * @param at when it was last asked
     * @param answered whether it has answered since
     */
    private record LastReport(int level, long at, boolean answered) {

        boolean isStale(long now) {
            return now - at > (level < Event.LEVEL || !answered ? RETRY_NANOS : REFRESH_NANOS);
        }
    }

    private final Function<HostPort, OptionalInt> ask;
    private final Executor executor;
    private final Map<HostPort, LastReport> reports = new HashMap<>();

    /**
     * @param ask a peer for its level; empty if it does not answer
     * @param executor where asking may take its time
     */
    public PeerFeatureLevels(Function<HostPort, OptionalInt> ask, Executor executor) {

        this.ask = ask;
        this.executor = executor;
    }

    /**
     * A new leadership begins: while another led, a peer may have come back with an older version.
     */
    public synchronized void restart() {
        reports.clear();
    }

    /** Asks those whose answer is old, or not good enough. */
    public synchronized void poll(List<HostPort> members, long now) {
        reports.keySet().retainAll(members);
        for (HostPort member : members) {
            LastReport last = reports.get(member);

            if (last == null || last.isStale(now)) {
                reports.put(member, new LastReport(of(member), now, false));
                executor.execute(
                        () -> ask.apply(member).ifPresent(level -> remember(member, level)));
            }
        }
    }

    private synchronized void remember(HostPort member, int level) {
        reports.computeIfPresent(member, (_, last) -> new LastReport(level, last.at(), true));
    }

    /** What a peer is known to apply; 1, which all do, until it has answered. */
    public synchronized int of(HostPort member) {
        return Optional.ofNullable(reports.get(member)).map(LastReport::level).orElse(1);
    }
}
