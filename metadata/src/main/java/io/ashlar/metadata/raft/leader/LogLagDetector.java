package io.ashlar.metadata.raft.leader;

/**
 * Whether entries of the log wait too long for their next step: to be written, or to be applied.
 * For one thread; time is passed in, as nanoseconds of any monotonic clock.
 */
public final class LogLagDetector {

    private final long limitNanos;
    private long awaited = -1;
    private long since;

    /**
     * Begins with nothing awaited.
     *
     * @param limitNanos how long an entry may wait
     */
    public LogLagDetector(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    /**
     * Whether an entry waits that did so long ago.
     *
     * @param last the last entry that is to take the step
     * @param done the last one that has
     */
    public boolean isLate(long last, long done, long now) {
        if (done >= awaited) {
            awaited = last;
            since = now;
        }
        return now - since > limitNanos;
    }
}
