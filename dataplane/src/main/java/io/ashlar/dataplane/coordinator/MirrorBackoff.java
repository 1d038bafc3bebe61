package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks, for each mirror, how long to wait after a failure before trying that mirror again. The
 * delay doubles if the mirror fails again soon.
 */
final class MirrorBackoff {

    /**
     * The delay returns to its initial value once this many times the current delay has passed
     * without a failure.
     */
    private static final int RESET_AFTER = 10;

    private record Backoff(long since, long length) {}

    private final long first;
    private final long longest;
    private final Map<MirrorId, Backoff> backoffs = new HashMap<>();

    MirrorBackoff(Duration first, Duration longest) {
        this.first = first.toNanos();
        this.longest = longest.toNanos();
    }

    /** Starts a backoff after a failure. Returns true if there was no recent failure before. */
    boolean begin(MirrorId mirror, long now) {
        Backoff before = backoffs.get(mirror);
        if (before == null || now - before.since() >= RESET_AFTER * before.length()) {
            backoffs.put(mirror, new Backoff(now, first));
            return true;
        }
        backoffs.put(mirror, new Backoff(now, Math.min(2 * before.length(), longest)));
        return false;
    }

    /** Whether the mirror has ever had a backoff. */
    boolean any(MirrorId mirror) {
        return backoffs.containsKey(mirror);
    }

    /** Whether the mirror has no backoff running. */
    boolean over(MirrorId mirror, long now) {
        Backoff backoff = backoffs.get(mirror);
        return backoff == null || now - backoff.since() >= backoff.length();
    }
}
