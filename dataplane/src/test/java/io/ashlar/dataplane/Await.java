package io.ashlar.dataplane;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for what other threads bring about, and leaves them the processor meanwhile. */
public final class Await {

    /** What is waited for. */
    public interface Condition<E extends Exception> {
        /** Whether it is so now. */
        boolean holds() throws E;
    }

    private static final long FIRST_PAUSE = Duration.ofMillis(1).toNanos();
    private static final long LONGEST_PAUSE = Duration.ofMillis(20).toNanos();

    private Await() {}

    /** Returns when it holds; fails if it does not within ten seconds. */
    public static <E extends Exception> void until(Condition<E> condition) throws E {
        until("the condition holds", 10, condition);
    }

    /** Returns when it holds; fails if it does not within so many seconds. */
    public static <E extends Exception> void until(String what, int seconds, Condition<E> condition)
            throws E {
        long start = System.nanoTime();
        while (!condition.holds()) {
            long waited = System.nanoTime() - start;
            if (waited > TimeUnit.SECONDS.toNanos(seconds)) {
                throw new AssertionError("not within " + seconds + " s: " + what);
            }
            LockSupport.parkNanos(Math.clamp(waited / 20, FIRST_PAUSE, LONGEST_PAUSE));
        }
    }
}
