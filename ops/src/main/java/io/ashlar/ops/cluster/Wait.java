package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * Whether and how long a caller waits for one operation that runs in the cluster. The time counts
 * from its creation. Not thread-safe.
 */
public final class Wait {

    /** The timeout of a wait without a limit. */
    public static final Duration UNLIMITED = ChronoUnit.FOREVER.getDuration();

    private final Polling polling = new Polling();
    private final boolean enabled;
    private final Duration timeout;

    public Wait(boolean enabled, Duration timeout) {
        this.enabled = enabled;
        this.timeout = timeout;
    }

    public static Wait unlimited() {
        return new Wait(true, UNLIMITED);
    }

    /** Whether the caller waits for the end of the operation, instead of only starting it. */
    public boolean enabled() {
        return enabled;
    }

    public Duration timeout() {
        return timeout;
    }

    /**
     * Waits until the next poll is due.
     *
     * @param operation its name in the error, such as "the drain of server 's1'"
     * @throws StorageException {@code UNAVAILABLE} after the timeout
     */
    public void pause(String operation) {
        if (!tryPause()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "%s has not finished after %d s, and continues in the background"
                            .formatted(operation, timeout.toSeconds()));
        }
    }

    /** Waits until the next poll is due, or returns false after the timeout. */
    public boolean tryPause() {
        if (polling.exceeds(timeout)) {
            return false;
        }
        polling.pause();
        return true;
    }
}
