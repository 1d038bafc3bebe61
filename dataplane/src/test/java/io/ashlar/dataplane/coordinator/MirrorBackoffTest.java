package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MirrorBackoffTest {

    private static final MirrorId MIRROR = new MirrorId(1);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** A link that breaks every second: clients wait at each break. */
    @Test
    void repeatedFailuresSoonReachALongBackoff() {
        MirrorBackoff backoff = new MirrorBackoff(Duration.ofSeconds(1), Duration.ofSeconds(10));
        long now = 0;
        int breaks = 0;
        while (now < 60 * SECOND) {
            assertTrue(backoff.over(MIRROR, now));
            backoff.begin(MIRROR, now);
            breaks++;
            assertFalse(backoff.over(MIRROR, now));
            while (!backoff.over(MIRROR, now)) {
                now += SECOND;
            }
        }
        assertTrue(breaks <= 10, "%d breaks in a minute".formatted(breaks));
    }
}
