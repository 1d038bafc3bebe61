package io.ashlar.metadata.raft;

import java.time.Duration;

/**
 * Whether nothing has happened for a while. Thread-safe; time is passed in, as nanoseconds of any
 * monotonic clock.
 */
final class Calm {
    /** Who has seen anything happen does not rest for so long. */
    static final Duration BEFORE_REST = Duration.ofSeconds(10);

    private final long afterNanos;
    private volatile long disturbedAt;

    /** Begins as if something had just happened. */
    Calm(Duration after, long now) {
        this.afterNanos = after.toNanos();
        this.disturbedAt = now;
    }

    void disturb(long now) {
        disturbedAt = now;
    }

    boolean holds(long now) {
        return now - disturbedAt >= afterNanos;
    }
}
