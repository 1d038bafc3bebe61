package io.ashlar.dataplane.front;

import io.ashlar.dataplane.volume.VolumeActivity;
import java.util.function.LongSupplier;

/**
 * Makes a volume with a backlog of long requests pause, if even the smallest {@link
 * CongestionWindow} starves the short requests of other volumes. That happens where one long
 * request keeps a disk or a processor busy. Deterministic, and not thread-safe.
 *
 * <p>An occasional pause shows how many short requests the server would get without this volume.
 * While that rate is several times the usual one, the volume pauses for a third of the time.
 */
final class DutyCycle {

    /** Volumes that share the server equally stay below this ratio of the rates. */
    private static final double STARVED_RATIO = 3;

    /** Fewer requests during the recent pauses may be chance. */
    private static final int MIN_SAMPLE = 3;

    /** Fewer short requests than one in this time are no reason to pause. */
    private static final long MAX_GAP_NANOS = 50_000_000;

    private static final long RUN_NANOS = 2_000_000;
    private static final long MIN_PAUSE_NANOS = RUN_NANOS / 2;
    private static final long MAX_PAUSE_NANOS = 20_000_000;

    // Pauses that only measure cost about two latencies each, and must be rare.
    private static final long PROBE_INTERVAL_NANOS = 100_000_000;

    private static final int LATENCIES_PER_PROBE = 50;
    private static final long MAX_PROBE_INTERVAL_NANOS = 1_000_000_000;

    /** A rate of short requests, in which older periods count less. */
    private static final class Rate {
        private static final double DECAY = 0.95;

        private double requests;
        private double nanos;

        void add(long moreRequests, long moreNanos) {
            requests = requests * DECAY + moreRequests;
            nanos = nanos * DECAY + moreNanos;
        }

        double perNano() {
            return requests / Math.max(1, nanos);
        }
    }

    private final LongSupplier shortRequests;
    private final Rate whileRunning = new Rate();
    private final Rate whileIdle = new Rate();
    private long periodStart;
    private long requestsAtStart;
    private long ownRequests;
    private long longestLatency;
    private boolean backlog;
    private boolean paused;

    /** Whether a pause has lasted until no request was in flight, and none has begun since. */
    private boolean idle;

    private boolean starvesOthers;

    /** Creates a cycle that reads the server's count of short requests. */
    DutyCycle(LongSupplier shortRequests) {
        this.shortRequests = shortRequests;
    }

    boolean isPaused() {
        return paused;
    }

    /** Records that a request had to wait for the window. */
    void refused() {
        backlog = true;
    }

    /** Forgets the current period, because no other volume was busy. */
    void restart(long nowNanos) {
        startPeriod(nowNanos);
        idle = false;
        starvesOthers = false;
    }

    /** Records that a request begins. The server must not have counted it yet. */
    void begun(long bytes, long nowNanos) {
        if (idle) {
            idle = false;
            endPeriod(whileIdle, nowNanos);
            starvesOthers =
                    whileIdle.requests >= MIN_SAMPLE
                            && whileIdle.perNano() > STARVED_RATIO * whileRunning.perNano();
        }
        ownRequests += bytes <= VolumeActivity.SHORT_BYTES ? 1 : 0;
    }

    /**
     * Records that a request has completed. Returns 0, or the length of a pause that begins now,
     * and that the caller must {@link #resume}.
     *
     * @param last whether no other request is in flight
     */
    long ended(long bytes, long latencyNanos, boolean last, long nowNanos) {
        longestLatency = Math.max(longestLatency, latencyNanos);
        long pause = paused || bytes <= VolumeActivity.SHORT_BYTES ? 0 : pauseNanos(nowNanos);
        paused |= pause > 0;
        if (paused && last) {
            idle = true;
            endPeriod(whileRunning, nowNanos);
        }
        return pause == 0 || last ? pause : pause + Math.min(latencyNanos, MAX_PAUSE_NANOS);
    }

    private long pauseNanos(long nowNanos) {
        long ran = nowNanos - periodStart;
        if (ran < (starvesOthers ? RUN_NANOS : probeIntervalNanos())) {
            return 0;
        }
        // The server counts a request again at a local mirror.
        long others = shortRequests.getAsLong() - requestsAtStart - 2 * ownRequests;
        if (!backlog || others < ran / MAX_GAP_NANOS) {
            restart(nowNanos);
            return 0;
        }
        return Math.clamp(
                starvesOthers ? ran / 2 : longestLatency, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS);
    }

    private long probeIntervalNanos() {
        return Math.clamp(
                LATENCIES_PER_PROBE * longestLatency,
                PROBE_INTERVAL_NANOS,
                MAX_PROBE_INTERVAL_NANOS);
    }

    /** Ends a pause. */
    void resume(long nowNanos) {
        paused = false;
        if (!idle) {
            startPeriod(nowNanos);
        }
    }

    private void endPeriod(Rate rate, long nowNanos) {
        rate.add(shortRequests.getAsLong() - requestsAtStart, nowNanos - periodStart);
        startPeriod(nowNanos);
    }

    private void startPeriod(long nowNanos) {
        periodStart = nowNanos;
        requestsAtStart = shortRequests.getAsLong();
        ownRequests = 0;
        longestLatency = 0;
        backlog = false;
    }
}
