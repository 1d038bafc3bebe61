package io.ashlar.metadata.raft;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes the thread that applies committed entries. Ratis' own signal is lost when it comes just
 * before the wait, so that thread looks ten times a second. This one is kept, and it may sleep.
 */
final class CommitSignal extends AwaitForSignal {
    /** In case Ratis does something without a signal. */
    private static final Duration LONGEST = Duration.ofSeconds(1);

    private final Semaphore given = new Semaphore(0);

    CommitSignal() {
        super("commits");
    }

    @Override
    public void signal() {
        if (given.availablePermits() == 0) {
            given.release();
        }
    }

    @Override
    public void await() throws InterruptedException {
        given.acquire();
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        return given.tryAcquire(
                Math.max(unit.toNanos(time), LONGEST.toNanos()), TimeUnit.NANOSECONDS);
    }
}
