package io.ashlar.dataplane.nbd;

/**
 * Computes how many bytes a volume may have in flight without building long queues at links and
 * devices, on whichever server they are. As in TCP Vegas and BBR, the only signal is latency.
 * Deterministic, and not thread-safe.
 *
 * <p>Time is divided into rounds. A round samples the requests that begin within 20 ms, and ends
 * when they have completed. Its latency is their mean, weighted by bytes. By Little's law that is
 * the bytes in flight divided by the throughput, for any mix of sizes and of fast and slow
 * requests. A round at the minimum window, a probe, measures the base latency. Every other round
 * scales the window so that the latency approaches twice the base latency.
 *
 * <p>Probes start at multiples of their period. Volumes with a common clock therefore probe
 * together, and do not mistake each other's queues for base latency.
 */
final class CongestionWindow {

    /** The round of a request whose latency is not to be used. */
    static final long NO_ROUND = -1;

    /** The smallest window, which is also that of a probe. */
    static final long MIN_BYTES = 128 << 10;

    /** Added in each round, so that the windows of competing volumes converge to the same size. */
    private static final long INCREMENT_BYTES = MIN_BYTES / 4;

    /** The ratio of the target latency to the base latency. */
    private static final double TARGET_RATIO = 2;

    /** The minimum window is kept until its latency is within this ratio of the base latency. */
    private static final double SETTLED_RATIO = 1.25;

    /** The largest factor by which one round changes the window, or raises the base latency. */
    private static final double MAX_STEP = 2;

    private static final long SAMPLE_NANOS = 20_000_000;

    /** About 1 s. Periods are powers of two, so that a longer one is a multiple of any shorter. */
    private static final long MIN_PROBE_PERIOD_NANOS = 1L << 30;

    private static final long MAX_PROBE_PERIOD_NANOS = 1L << 34;

    /** The least ratio of the period of probes to their duration. */
    private static final int PERIOD_PER_PROBE = 32;

    /** A request is overdue after this many times the base latency. */
    private static final int OVERDUE_RATIO = 8;

    private final long minOverdueNanos;
    private long bytes = MIN_BYTES;

    /** Zero until the first probe has ended. */
    private double baseNanos;

    private long nextProbeNanos = Long.MIN_VALUE;
    private Round round = new Round(0, false);

    /** Creates a window for which no request is overdue before {@code minOverdueNanos}. */
    CongestionWindow(long minOverdueNanos) {
        this.minOverdueNanos = minOverdueNanos;
    }

    /** Returns whether a request may begin while {@code bytesInFlight} are in flight. */
    boolean admits(long bytesInFlight) {
        boolean admits = bytesInFlight < (round.probe && round.sampling ? MIN_BYTES : bytes);
        round.filled |= !admits;
        return admits;
    }

    /** Records that a request begins, and returns the round to pass to {@link #ended}. */
    long begun(long nowNanos) {
        if (nowNanos >= nextProbeNanos) {
            scheduleProbe(nowNanos);
            startRound(true);
            return NO_ROUND; // it was admitted before the window was reduced
        }
        return round.add(nowNanos);
    }

    /** Records that a request has completed. */
    void ended(long itsRound, long requestBytes, long latencyNanos, long nowNanos) {
        if (itsRound < round.number) {
            return;
        }
        round.advance(nowNanos);
        if (itsRound == round.number) {
            round.record(requestBytes, latencyNanos);
        }
        // A request that hangs, or whose connection has closed, must not keep the round open.
        boolean overdue = nowNanos - round.startNanos > SAMPLE_NANOS + overdueNanos();
        if (!round.sampling && (round.pending == 0 || overdue)) {
            if (round.sampledBytes > 0) {
                adjust(Math.max(1, round.byteNanos / round.sampledBytes), nowNanos);
            }
            startRound(false);
        }
    }

    /** Discards the current round, because the volume's requests are not limited for a time. */
    void suspend() {
        if (round.started) {
            startRound(round.probe);
        }
    }

    /** Returns the time after which a request is taken to hang, and not to wait in a queue. */
    long overdueNanos() {
        return Math.max(minOverdueNanos, (long) (OVERDUE_RATIO * baseNanos));
    }

    private void adjust(double latencyNanos, long nowNanos) {
        if (round.probe || bytes == MIN_BYTES) {
            // The geometric mean and the bound limit the effect of a stall during a probe.
            double bounded = Math.min(latencyNanos, MAX_STEP * MAX_STEP * baseNanos);
            baseNanos = baseNanos == 0 ? latencyNanos : Math.sqrt(baseNanos * bounded);
        }
        if (round.probe) {
            scheduleProbe(nowNanos);
            return;
        }
        if (bytes == MIN_BYTES && latencyNanos > SETTLED_RATIO * baseNanos) {
            return; // the path has become slower, and the base latency is still rising
        }
        double factor = Math.clamp(TARGET_RATIO * baseNanos / latencyNanos, 1 / MAX_STEP, MAX_STEP);
        long next = Math.max(MIN_BYTES, (long) (bytes * factor) + INCREMENT_BYTES);
        // Low latency says nothing about a window that the client did not fill.
        bytes = round.filled ? next : Math.min(bytes, next);
    }

    private void scheduleProbe(long nowNanos) {
        double probeNanos = SAMPLE_NANOS + TARGET_RATIO * baseNanos;
        long period = MIN_PROBE_PERIOD_NANOS;
        while (period < PERIOD_PER_PROBE * probeNanos && period < MAX_PROBE_PERIOD_NANOS) {
            period *= 2;
        }
        nextProbeNanos = (Math.floorDiv(nowNanos, period) + 1) * period;
    }

    private void startRound(boolean probe) {
        round = new Round(round.number + 2, probe);
    }

    /** The samples of one round. Requests that begin after them get the next, odd number. */
    private static final class Round {

        private final long number;
        private final boolean probe;
        private boolean started;
        private boolean sampling = true;
        private boolean filled;
        private long startNanos;
        private int pending;
        private long sampledBytes;
        private double byteNanos;

        Round(long number, boolean probe) {
            this.number = number;
            this.probe = probe;
        }

        long add(long nowNanos) {
            if (!started) {
                started = true;
                startNanos = nowNanos;
            }
            advance(nowNanos);
            if (!sampling) {
                return number + 1;
            }
            pending++;
            return number;
        }

        void advance(long nowNanos) {
            sampling &= nowNanos - startNanos < SAMPLE_NANOS;
        }

        void record(long requestBytes, long latencyNanos) {
            pending--;
            sampledBytes += requestBytes;
            byteNanos += (double) requestBytes * latencyNanos;
        }
    }
}
