package io.ashlar.metadata.raft.leader;

/**
 * Detects that one stage of processing the Raft log, such as writing entries to disk or applying
 * them, has kept an entry waiting for too long. Not thread-safe. The caller supplies the time, as
 * nanoseconds of a monotonic clock.
 */
public final class LogLagDetector {

    private final long limitNanos;
    private long awaited = -1;
    private long since;

    /** Creates a detector that allows each entry to wait for {@code limitNanos}. */
    public LogLagDetector(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    /**
     * Returns whether an entry has been waiting for longer than the limit.
     *
     * @param last the index of the last entry that is ready for the step
     * @param done the index of the last entry that has completed it
     */
    public boolean isLate(long last, long done, long now) {
        if (done >= awaited) {
            awaited = last;
            since = now;
        }
        return now - since > limitNanos;
    }
}
