package io.ashlar.dataplane.front;

/**
 * Keeps one volume from filling the link and device queues that it shares with other volumes. While
 * another volume is busy, reads and writes that exceed the volume's {@link CongestionWindow} wait
 * in their connections. A volume that is the only busy one has no limit.
 *
 * <p>There is one instance for each connection, confined to its loop. Except in a short pause
 * ({@link DutyCycle}), a connection may always have one request in flight, so it never has to wait
 * for another connection's requests to complete. If all its requests hang, they no longer count
 * towards the window, so that the client can still use other extents.
 *
 * <p>A request is described by {@code dataBytes}: the length of a read or write, and otherwise 0.
 */
public final class FairShare {

    /** Runs a task later, on the connection's loop. */
    public interface Timer {
        void schedule(Runnable task, long delayNanos);
    }

    /** Every read or write counts as at least this many bytes, because each has a fixed cost. */
    private static final long MIN_WEIGHT_BYTES = 8 << 10;

    private final VolumeLoads.Load load;
    private final Runnable wake;
    private final Timer timer;

    /** The weight of this connection's requests in flight, except for hung ones. */
    private long own;

    private long completions;
    private long lastStartNanos;

    /** The weight of the hung requests, which all began by {@code lastHungStartNanos}. */
    private long hung;

    private long lastHungStartNanos;
    private boolean refused;
    private boolean checkScheduled;

    /**
     * Creates a share. {@code wake} runs, possibly spuriously, when a refused request may be
     * retried.
     */
    public FairShare(VolumeLoads.Load load, Runnable wake, Timer timer) {
        this.load = load;
        this.wake = wake;
        this.timer = timer;
    }

    /** Returns whether a request may start. If not, the connection is woken later. */
    public boolean admits(long dataBytes) {
        if (weight(dataBytes) > 0 && load.pauses(wake)) {
            return false;
        }
        refused = own > 0 && weight(dataBytes) > 0 && !load.admits();
        if (refused && !checkScheduled) {
            scheduleCheck();
        }
        return !refused;
    }

    /** Records that a request was submitted to the volume. */
    public void begun(long dataBytes, long nowNanos) {
        long weight = weight(dataBytes);
        if (weight > 0) {
            own += weight;
            lastStartNanos = nowNanos;
            load.begun(weight, nowNanos);
        }
    }

    /** Records that a request has completed. */
    public void ended(long dataBytes, long startNanos, long nowNanos) {
        long weight = weight(dataBytes);
        if (weight == 0) {
            return;
        }
        if (hung >= weight && startNanos - lastHungStartNanos <= 0) {
            hung -= weight;
            return;
        }
        own -= weight;
        completions++;
        load.ended(weight, startNanos, nowNanos, timer);
        if (refused) {
            wake.run();
        }
    }

    /** Releases the share of a closed connection. {@link #ended} must not be called afterwards. */
    public void close() {
        refused = false;
        load.release(own);
        load.leave();
    }

    private void scheduleCheck() {
        checkScheduled = true;
        long before = completions;
        timer.schedule(() -> checkProgress(before), load.hangNanos());
    }

    private void checkProgress(long completionsBefore) {
        checkScheduled = false;
        if (!refused) {
            return;
        }
        if (completions == completionsBefore) {
            load.release(own);
            hung += own;
            own = 0;
            lastHungStartNanos = lastStartNanos;
            wake.run();
        } else {
            scheduleCheck();
        }
    }

    private static long weight(long dataBytes) {
        return dataBytes > 0 ? Math.max(MIN_WEIGHT_BYTES, dataBytes) : 0;
    }
}
