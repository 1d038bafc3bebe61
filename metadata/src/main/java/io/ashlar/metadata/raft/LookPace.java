package io.ashlar.metadata.raft;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * When a leader looks at its duties next: twenty times a session term, or twice while the cluster
 * is at rest. Whatever could make a duty due ends the rest at once. One thread looks, any stirs;
 * time is passed in, as nanoseconds of any monotonic clock.
 */
final class LookPace {
    /** In a session term. */
    private static final int LOOKS = 20;

    private static final int RESTING_LOOKS = 2;

    /** Planning may read every extent: it is due at one look in so many. */
    private static final int LOOKS_A_PLAN = 5;

    /** A longer term makes looks no rarer. */
    private static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final long termNanos;
    private final Calm calm;
    private final Semaphore urged = new Semaphore(0);
    private volatile boolean resting;
    private int looks;

    LookPace(Duration term, long now) {
        this.termNanos = term.toNanos();
        this.calm = new Calm(Calm.BEFORE_REST, now);
    }

    /** A look begins; returns whether it is to plan, too. */
    boolean plans() {
        return looks++ % LOOKS_A_PLAN == 0 || resting;
    }

    /** Something has happened, or is not as it should be. */
    void stir(long now) {
        calm.disturb(now);
        if (resting) {
            urge();
        }
    }

    /** The next look is due at once. */
    void urge() {
        urged.release();
    }

    /** The nanoseconds that a leader is to wait after this look. */
    long pauseNanos(long now) {
        resting = true; // first: who stirs from now on urges
        resting = calm.holds(now);
        return resting
                ? Math.min(2 * LONGEST_NANOS, termNanos / RESTING_LOOKS)
                : Math.min(LONGEST_NANOS, termNanos / LOOKS);
    }

    /**
     * Waits so long, or until a look is urged; returns whether the process stood still meanwhile.
     */
    boolean await(long nanos) throws InterruptedException {
        long due = System.nanoTime() + nanos;
        boolean _ = urged.tryAcquire(nanos, TimeUnit.NANOSECONDS);
        urged.drainPermits();
        return System.nanoTime() - due > termNanos / 2;
    }
}
