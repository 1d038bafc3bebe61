package io.ashlar.dataplane.lease;

import io.ashlar.metadata.model.VolumeLimits;

/**
 * Enforces a volume's IOPS and bandwidth limits. After each request it computes how long the client
 * must pause, so that all clients together stay within the limits. A request that has been received
 * is never delayed; instead, the server stops reading from the client during the pause.
 * Deterministic, and not thread-safe.
 */
final class RateLimit {

    /** The least burst allowance, so that jitter does not reduce throughput. */
    private static final long SLACK_NANOS = 100_000_000;

    /**
     * A request that is longer than this counts as several, just as it does when it is split for
     * forwarding.
     */
    private static final long REQUEST_BYTES = 1 << 20;

    private static final long NANOS = 1_000_000_000;

    private final VolumeLimits limits;
    private final long saved;

    /**
     * The time at which all requests so far would have completed if they ran at exactly the IOPS
     * limit.
     */
    private long requestsPaidAt;

    private long bytesPaidAt;

    private long throttledUntil;
    private long throttledNanos;

    /** Creates a limit without credit. Times are nanoseconds of a monotonic clock. */
    RateLimit(VolumeLimits limits, long now) {
        this.limits = limits;
        this.saved = Math.max(SLACK_NANOS, limits.burst().toNanos());
        this.requestsPaidAt = now;
        this.bytesPaidAt = now;
        this.throttledUntil = now;
    }

    /**
     * Charges a request.
     *
     * @param bytes the bytes that it reads or writes
     * @return the nanoseconds to pause; 0 or less if no pause is needed
     */
    long charge(long bytes, long now) {
        requestsPaidAt =
                paid(
                        requestsPaidAt,
                        Math.max(1, Math.ceilDiv(bytes, REQUEST_BYTES)),
                        limits.iops(),
                        now);
        bytesPaidAt = paid(bytesPaidAt, bytes, limits.bytesPerSecond(), now);
        long delay = Math.max(requestsPaidAt - now, bytesPaidAt - now);
        if (delay > 0) {
            throttledNanos += delay - Math.max(0, throttledUntil - now);
            throttledUntil = now + delay;
        }
        return delay;
    }

    /** The total time for which clients have been throttled. */
    long throttledNanos() {
        return throttledNanos;
    }

    /**
     * Returns the time at which {@code more} further units are paid for at the given rate. Unused
     * allowance accumulates, up to the burst limit.
     */
    private long paid(long before, long more, long perSecond, long now) {
        if (perSecond == 0) {
            return now;
        }
        long from = now + Math.max(before - now, -saved);
        return from + Math.ceilDiv(more * NANOS, perSecond);
    }
}
