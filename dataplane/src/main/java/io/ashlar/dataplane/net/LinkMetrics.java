package io.ashlar.dataplane.net;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import io.ashlar.common.error.ErrorCode;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the counters for a process's links, and logs warnings about them. It logs at most one
 * warning a second, and repeats the same warning about a host only after ten minutes, because
 * failed connections are retried indefinitely. Thread-safe; create one instance for each metric
 * registry.
 */
public final class LinkMetrics {

    private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.dataplane.net");
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int REMEMBERED = 64;

    private final MetricRegistry registry;
    private final Counter framesIn;
    private final Counter bytesIn;
    private final Counter probeBytesIn;
    private final Counter framesOut;
    private final Counter bytesOut;
    private final Counter up;
    private final Counter overflowed;
    private final Counter silent;
    private final Meter overLimit;

    /** When each of the last {@link #REMEMBERED} distinct warnings was logged. */
    private final Map<String, Long> loggedAt = new LinkedHashMap<>();

    private long lastWarning = System.nanoTime() - QUIET_NANOS;
    private long suppressed;

    /** Registers {@code net.*}. */
    public LinkMetrics(MetricRegistry registry) {
        this.registry = registry;
        framesIn = registry.counter("net.received.frames");
        bytesIn = registry.counter("net.received.bytes");
        probeBytesIn = registry.counter("net.received.probe.bytes");
        framesOut = registry.counter("net.sent.frames");
        bytesOut = registry.counter("net.sent.bytes");
        up = registry.counter("net.links.up");
        overflowed = registry.counter("net.links.overflowed");
        silent = registry.counter("net.links.silent");
        overLimit = registry.meter("net.links.over.limit");
    }

    void received(int frames, long bytes, boolean onProbeLink) {
        framesIn.inc(frames);
        bytesIn.inc(bytes);
        if (onProbeLink) {
            probeBytesIn.inc(bytes);
        }
    }

    void sent(int frames, long bytes) {
        framesOut.inc(frames);
        bytesOut.inc(bytes);
    }

    /** Returns the bytes that all links have sent and received. */
    public long transferredBytes() {
        return bytesIn.getCount() + bytesOut.getCount();
    }

    void linkUp() {
        up.inc();
    }

    void linkDown() {
        up.dec();
    }

    void overflowed() {
        overflowed.inc();
    }

    /** Counts a connection that the listener closed because it has too many. */
    void overLimit() {
        overLimit.mark();
    }

    /** Counts a link that was closed by its heartbeat timeout. */
    void silent() {
        silent.inc();
    }

    /** Counts and logs a connection that was refused, or closed because of invalid input. */
    void refused(Object remote, ErrorCode code, String why) {
        registry.counter("net.links.refused." + code.name().toLowerCase(Locale.ROOT)).inc();
        if (shouldLog(host(remote) + code + why, System.nanoTime())) {
            LOG.warn("link with {} closed: {}: {}{}", remote, code, why, suppressedSuffix());
        }
    }

    private synchronized boolean shouldLog(String key, long now) {
        Long before = loggedAt.get(key);
        if (now - lastWarning < QUIET_NANOS || (before != null && now - before < REPEAT_NANOS)) {
            suppressed++;
            return false;
        }
        lastWarning = now;
        loggedAt.remove(key);
        loggedAt.put(key, now);
        if (loggedAt.size() > REMEMBERED) {
            loggedAt.remove(loggedAt.keySet().iterator().next());
        }
        return true;
    }

    private synchronized String suppressedSuffix() {
        long count = suppressed;
        suppressed = 0;
        return count == 0 ? "" : " (" + count + " earlier warnings suppressed)";
    }

    /** Omits the port, which differs for each incoming connection. */
    private static String host(Object remote) {
        return remote instanceof InetSocketAddress address
                ? address.getHostString()
                : String.valueOf(remote);
    }
}
