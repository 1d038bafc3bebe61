package io.ashlar.metadata.raft.leader;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Times the polling loop of {@code LeaderDuties}. A leader polls 20 times per session timeout, and
 * runs its more expensive checks only on every fifth poll. One thread polls; any thread may call
 * {@link #wakeUp}.
 */
public final class DutyTimer {

    private static final int POLLS_PER_TERM = 20;

    /** Planning may read every extent, so it does not run on every poll. */
    private static final int POLLS_PER_PLAN = 5;

    private static final long MAX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final long termNanos;
    private final Semaphore wakeUps = new Semaphore(0);
    private int polls;

    public DutyTimer(Duration sessionTerm) {
        this.termNanos = sessionTerm.toNanos();
    }

    /** Counts a poll, and returns whether the planners run in it. */
    public boolean beginPoll() {
        return polls++ % POLLS_PER_PLAN == 0;
    }

    /** Ends the current or the next wait at once. */
    public void wakeUp() {
        wakeUps.release();
    }

    public long intervalNanos() {
        return Math.min(MAX_INTERVAL_NANOS, termNanos / POLLS_PER_TERM);
    }

    /**
     * Waits for the given time or for {@link #wakeUp}.
     *
     * @return whether the wait overran by half a session term, because the process was paused
     */
    public boolean await(long nanos) throws InterruptedException {
        long due = System.nanoTime() + nanos;
        boolean _ = wakeUps.tryAcquire(nanos, TimeUnit.NANOSECONDS);
        wakeUps.drainPermits();
        return System.nanoTime() - due > termNanos / 2;
    }
}
