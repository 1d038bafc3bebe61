package io.ashlar.ops.runner;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The monotonic clock and the waits of a runner; tests replace both. */
interface RunnerClock {
    /** The real ones. */
    RunnerClock SYSTEM =
            new RunnerClock() {
                @Override
                public long nanos() {
                    return System.nanoTime();
                }

                @Override
                public void pause(Duration time) {
                    LockSupport.parkNanos(time.toNanos());
                }
            };

    long nanos();

    /** Returns early if the thread is interrupted. */
    void pause(Duration time);
}
