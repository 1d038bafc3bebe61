package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import java.time.Duration;

/**
 * Hysteresis for mirrors that were removed for being slow. The backoff before a mirror may rejoin
 * doubles with each removal, and the mirror must also have kept up with writes for 4 s. Otherwise a
 * slow disk would flap in and out of the set, and stall clients for the slow limit each time.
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
     * Whether the mirror may join now.
     *
     * @param laggedAt when it last lagged too far behind
     */
    boolean mayJoin(MirrorId mirror, long laggedAt, long now) {
        return !backoff.any(mirror)
                || (backoff.over(mirror, now) && now - laggedAt >= INITIAL_BACKOFF);
    }
}
