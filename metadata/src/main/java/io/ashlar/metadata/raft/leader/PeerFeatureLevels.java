package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.model.ClusterVersion;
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
 * Tracks which log events each metadata peer's software version can apply. Each peer reports this
 * as a number, its feature level ({@link Event#level()}). A peer halts at an event that needs a
 * higher level, so the leader must not write such an event. A report stays valid until the next
 * one, even while the peer is unreachable. A peer is queried every 10 s, or every second if it does
 * not answer or reports a lower level than this process supports. Thread-safe; queries run on the
 * executor.
 */
public final class PeerFeatureLevels {

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A peer's last report.
     *
     * @param at when the peer was last queried
     * @param answered whether it has answered that query
     */
    private record LastReport(int level, long at, boolean answered) {

        boolean isStale(long now) {
            return now - at
                    > (level < ClusterVersion.LATEST.level() || !answered
                            ? RETRY_NANOS
                            : REFRESH_NANOS);
        }
    }

    private final Function<HostPort, OptionalInt> ask;
    private final Executor executor;
    private final Map<HostPort, LastReport> reports = new HashMap<>();

    /**
     * Creates an instance that knows no levels yet.
     *
     * @param ask the function that queries a peer's level, and returns empty if the peer does not
     *     answer
     * @param executor the executor for the queries, which may block
     */
    public PeerFeatureLevels(Function<HostPort, OptionalInt> ask, Executor executor) {

        this.ask = ask;
        this.executor = executor;
    }

    /** Forgets all reports: a peer may have been downgraded while another peer was the leader. */
    public synchronized void restart() {
        reports.clear();
    }

    /** Queries the members whose report is missing or stale. */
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

    /**
     * Returns a peer's feature level. Until the peer has answered, the result is 1, which all
     * versions support.
     */
    public synchronized int of(HostPort member) {
        return Optional.ofNullable(reports.get(member)).map(LastReport::level).orElse(1);
    }
}
