package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Mirrors that are left alone for a while after something went wrong with them, each time twice as
 * long if it does so again soon.
 */
final class MirrorBackoff {

    /** One that nothing happened to for so many rests is forgiven. */
    private static final int RESET_AFTER = 10;

    private record Backoff(long since, long length) {}

    private final long first;
    private final long longest;
    private final Map<MirrorId, Backoff> backoffs = new HashMap<>();

    MirrorBackoff(Duration first, Duration longest) {
        this.first = first.toNanos();
        this.longest = longest.toNanos();
    }

    /** It went wrong: a rest begins. True if it did not go wrong before of late. */
    boolean begin(MirrorId mirror, long now) {
        Backoff before = backoffs.get(mirror);
        if (before == null || now - before.since() >= RESET_AFTER * before.length()) {
            backoffs.put(mirror, new Backoff(now, first));
            return true;
        }
        backoffs.put(mirror, new Backoff(now, Math.min(2 * before.length(), longest)));
        return false;
    }

    /** Whether it ever rested. */
    boolean any(MirrorId mirror) {
        return backoffs.containsKey(mirror);
    }

    /** Whether it need not be left alone now. */
    boolean over(MirrorId mirror, long now) {
        Backoff backoff = backoffs.get(mirror);
        return backoff == null || now - backoff.since() >= backoff.length();
    }
}
