package io.ashlar.ops.runner;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Provides a runner's monotonic time and sleeps, so that tests can replace both. */
interface RunnerClock {
    /** The implementation that uses the system clock and really sleeps. */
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

    /** Sleeps for the given time, or until the thread is interrupted. */
    void pause(Duration time);
}
