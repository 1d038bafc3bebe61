package io.ashlar.dataplane.front;

/**
 * Computes how many bytes a volume may have in flight without building long queues at links and
 * devices, on whichever server they are. As in TCP Vegas, the only signal is latency.
 * Deterministic, and not thread-safe.
 *
 * <p>Time is divided into rounds. A round's latency is the mean of the requests that complete in
 * it, weighted by bytes. Rounds at the minimum window measure the base latency; a periodic probe is
 * such a round. The other rounds scale the window so that the latency approaches a target somewhat
 * above the base latency.
 */
final class CongestionWindow {

    /** The smallest window, and the first. */
    static final long MIN_BYTES = 128 << 10;

    /**
     * A window grows beyond this only while the latency is below {@link #MAX_TARGET_NANOS}. Busy
     * volumes measure each other's queues as base latency, and would otherwise raise their targets
     * without bound.
     */
    static final long SLOW_PATH_BYTES = 512 << 10;

    static final long MAX_TARGET_NANOS = 10_000_000;

    /** The ratio of the target latency to the base latency. */
    private static final double TARGET_RATIO = 1.5;

    /** The minimum window is kept until its latency is within this ratio of the base latency. */
    private static final double SETTLED_RATIO = 1.1;

    /** Added to each increase, so that the windows of competing volumes converge. */
    private static final long INCREMENT_BYTES = MIN_BYTES / 4;

    private static final double LARGEST_DECREASE = 0.7;
    private static final double SMALLEST_DECREASE = 0.9;

    private static final long ROUND_NANOS = 20_000_000;
    private static final int ROUNDS_PER_PROBE = 50;

    private long bytes = MIN_BYTES;

    /** Zero until the first round has ended. */
    private double baseNanos;

    /** Requests that began by this time were admitted by a larger window, or by none. */
    private long reducedAt;

    private long rounds;
    private long roundStart;
    private boolean filled;
    private long sampledBytes;
    private double byteNanos;

    /** Returns whether a request may begin while {@code bytesInFlight} are in flight. */
    boolean admits(long bytesInFlight) {
        boolean admits = bytesInFlight < limit();
        filled |= !admits;
        return admits;
    }

    private long limit() {
        return isProbe() ? MIN_BYTES : bytes;
    }

    private boolean isProbe() {
        return rounds % ROUNDS_PER_PROBE == 0;
    }

    /** Starts a new round, because requests were not limited until now. */
    void resume(long nowNanos) {
        reducedAt = nowNanos;
        startRound(nowNanos);
    }

    /** Records that a request has completed. */
    void ended(long requestBytes, long startNanos, long nowNanos) {
        if (startNanos - reducedAt <= 0) {
            return;
        }
        sampledBytes += requestBytes;
        byteNanos += (double) requestBytes * (nowNanos - startNanos);
        if (nowNanos - roundStart >= ROUND_NANOS) {
            endRound(Math.max(1, byteNanos / sampledBytes), nowNanos);
        }
    }

    private void endRound(double latencyNanos, long nowNanos) {
        long limit = limit();
        if (limit == MIN_BYTES) {
            // The geometric mean limits the effect of a single stall.
            baseNanos = baseNanos == 0 ? latencyNanos : Math.sqrt(baseNanos * latencyNanos);
        }
        if (!isProbe()) {
            bytes = nextBytes(latencyNanos);
        }
        rounds++;
        if (limit() < limit) {
            reducedAt = nowNanos;
        }
        startRound(nowNanos);
    }

    private long nextBytes(double latencyNanos) {
        if (bytes == MIN_BYTES && latencyNanos > SETTLED_RATIO * baseNanos) {
            return bytes; // the path has become slower, and the base latency is still rising
        }
        return Math.min(
                scaled(TARGET_RATIO * baseNanos / latencyNanos),
                Math.max(SLOW_PATH_BYTES, scaled(MAX_TARGET_NANOS / latencyNanos)));
    }

    private long scaled(double factor) {
        if (factor < 1) {
            double decrease = Math.clamp(factor, LARGEST_DECREASE, SMALLEST_DECREASE);
            return Math.max(MIN_BYTES, (long) (bytes * decrease));
        }
        // Low latency says nothing about a window that the client did not fill.
        return filled ? (long) (bytes * Math.min(factor, TARGET_RATIO)) + INCREMENT_BYTES : bytes;
    }

    private void startRound(long nowNanos) {
        roundStart = nowNanos;
        filled = false;
        sampledBytes = 0;
        byteNanos = 0;
    }
}
