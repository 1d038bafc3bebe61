package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.model.ClusterVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Tracks the {@linkplain ClusterVersion#level level} of each metadata peer's release during an
 * upgrade. An answer expires soon, because a peer that has stopped may return as the older release.
 * Thread-safe; queries run on the executor.
 */
public final class PeerLevels {

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long EXPIRY_NANOS = 3 * POLL_NANOS;

    private record Report(int level, long askedAt) {}

    private final Function<HostPort, OptionalInt> ask;
    private final Executor executor;
    private final Map<HostPort, Long> lastAsked = new HashMap<>();
    private final Map<HostPort, Report> reports = new HashMap<>();

    /**
     * Creates an instance that knows no levels yet.
     *
     * @param ask queries a peer's level, and returns empty if the peer does not answer
     * @param executor the executor for the queries, which may block
     */
    public PeerLevels(Function<HostPort, OptionalInt> ask, Executor executor) {
        this.ask = ask;
        this.executor = executor;
    }

    /** Queries the members that have not been asked lately. */
    public synchronized void poll(List<HostPort> members, long now) {
        lastAsked.keySet().retainAll(members);
        reports.keySet().retainAll(members);
        for (HostPort member : members) {
            if (!lastAsked.containsKey(member) || now - lastAsked.get(member) >= POLL_NANOS) {
                lastAsked.put(member, now);
                executor.execute(() -> remember(member, ask.apply(member), now));
            }
        }
    }

    private synchronized void remember(HostPort member, OptionalInt level, long askedAt) {
        Report last = reports.get(member);
        if (last == null || askedAt - last.askedAt() > 0) {
            level.ifPresentOrElse(
                    value -> reports.put(member, new Report(value, askedAt)),
                    () -> reports.remove(member));
        }
    }

    /** Returns a peer's level; empty if it has not answered lately. */
    public synchronized OptionalInt of(HostPort member, long now) {
        Report report = reports.get(member);
        return report == null || now - report.askedAt() > EXPIRY_NANOS
                ? OptionalInt.empty()
                : OptionalInt.of(report.level());
    }
}
