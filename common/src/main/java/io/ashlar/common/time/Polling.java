package io.ashlar.common.time;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Paces a loop that waits for a change in the cluster: the first polls come quickly, and later ones
 * less often.
 */
public final class Polling {

    private static final Duration FIRST_INTERVAL = Duration.ofMillis(20);
    private static final Duration LONGEST_INTERVAL = Duration.ofMillis(500);

    private final Backoff backoff = new Backoff(FIRST_INTERVAL, LONGEST_INTERVAL);
    private final long startNanos = System.nanoTime();

    /** Whether this much time has passed since the loop began. */
    public boolean exceeds(Duration timeout) {
        return Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0;
    }

    /** Waits until the next poll is due. */
    public void pause() {
        LockSupport.parkNanos(backoff.next().toNanos());
    }
}
