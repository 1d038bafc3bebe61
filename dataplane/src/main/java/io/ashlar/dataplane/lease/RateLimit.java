package io.ashlar.dataplane.lease;

import io.ashlar.metadata.model.VolumeLimits;

/**
 * For how long a client of a volume has to rest after a request, so that all of them together stay
 * within its limits. What was asked for is never held up: a rest means that no more is read from
 * the client. Deterministic; for one thread.
 */
final class RateLimit {

    /** What comes a little late, or unevenly, is not lost. */
    private static final long SLACK_NANOS = 100_000_000;

    /** One that is longer counts as several: so it crosses from server to server. */
    private static final long REQUEST_BYTES = 1 << 20;

    private static final long NANOS = 1_000_000_000;

    private final VolumeLimits limits;
    private final long saved;

    /** When all that was asked for is paid for. */
    private long requestsPaidAt;

    private long bytesPaidAt;

    private long throttledUntil;
    private long throttledNanos;

    /** Nothing was asked for yet; time in nanoseconds of any monotonic clock. */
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
     * @param bytes that it reads or writes
     * @return after how many nanoseconds it is paid for; not above 0: it is already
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

    /** For how many nanoseconds more was asked for than is allowed. */
    long throttledNanos() {
        return throttledNanos;
    }

    /** Whoever asks for little saves for later, but not for ever. */
    private long paid(long before, long more, long perSecond, long now) {
        if (perSecond == 0) {
            return now;
        }
        long from = now + Math.max(before - now, -saved);
        return from + Math.ceilDiv(more * NANOS, perSecond);
    }
}
