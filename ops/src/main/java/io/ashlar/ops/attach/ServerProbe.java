package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds out whether a server still answers, for all of this process's connections to it. A probe
 * runs only when a connection asks for one. Thread-safe; no method blocks.
 */
final class ServerProbe {
    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    /** Afterwards new connections try a failed server again, which may be the local one. */
    private static final long AVOID_NANOS = Duration.ofMinutes(10).toNanos();

    private static final Map<HostPort, ServerProbe> ALL = new ConcurrentHashMap<>();

    private final HostPort server;
    private long startedAt = System.nanoTime() - INTERVAL_NANOS;
    private boolean running;

    /** When the last probe that has ended began, if that has failed. */
    private OptionalLong failedFrom = OptionalLong.empty();

    private ServerProbe(HostPort server) {
        this.server = server;
    }

    static ServerProbe of(HostPort server) {
        return ALL.computeIfAbsent(server, ServerProbe::new);
    }

    /** Whether a recent probe has failed, and the server has not opened an export since. */
    synchronized boolean hasFailed() {
        return failedFrom.isPresent() && System.nanoTime() - failedFrom.getAsLong() < AVOID_NANOS;
    }

    synchronized void answered() {
        failedFrom = OptionalLong.empty();
    }

    /** Whether a probe that began after this time has failed. Starts the next one if it is due. */
    synchronized boolean hasFailedAfter(long nanos) {
        long now = System.nanoTime();
        if (!running && now - startedAt >= INTERVAL_NANOS) {
            running = true;
            startedAt = now;
            Thread.ofPlatform().daemon().name("probe").start(() -> probe(now));
        }
        return failedFrom.isPresent() && failedFrom.getAsLong() - nanos > 0;
    }

    /** A failure counts only after the delay of the failover rule, however soon it is known. */
    private void probe(long from) {
        boolean greets = NbdConnector.greets(server, ServerLink.FAILOVER_DELAY);
        if (!greets) {
            Route.sleepUntil(from + ServerLink.FAILOVER_DELAY.toNanos());
        }
        synchronized (this) {
            running = false;
            failedFrom = greets ? OptionalLong.empty() : OptionalLong.of(from);
        }
    }
}
