package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import java.time.Duration;

/**
 * Delays the return of mirrors that were removed from the in-sync set for being slow. The backoff
 * before a mirror may rejoin doubles with each removal, and the mirror must also have kept up with
 * writes for 4 s. Otherwise a slow disk would flap in and out of the set, and each time stall
 * clients until {@code Timing.slowLimit} expires.
 */
final class SlowMirrors {

    static final long INITIAL_BACKOFF = Duration.ofSeconds(4).toNanos();

    static final long MAX_BACKOFF = Duration.ofMinutes(5).toNanos();

    private final MirrorBackoff backoff =
            new MirrorBackoff(Duration.ofNanos(INITIAL_BACKOFF), Duration.ofNanos(MAX_BACKOFF));

    /** Starts the backoff of a mirror that is being removed for being slow. */
    void removed(MirrorId mirror, long now) {
        backoff.begin(mirror, now);
    }

    /**
     * Whether the mirror may join the in-sync set now.
     *
     * @param laggedAt the time at which the mirror last lagged too far behind client writes
     */
    boolean mayJoin(MirrorId mirror, long laggedAt, long now) {
        return !backoff.any(mirror)
                || (backoff.over(mirror, now) && now - laggedAt >= INITIAL_BACKOFF);
    }
}
