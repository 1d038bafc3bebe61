package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MaintenanceBackoffTest {

    private final MaintenanceBackoff backoff = new MaintenanceBackoff();
    private long now = -5;

    /** Takeovers of a minute, each ending at once. */
    private int tries(int minutes, boolean useful) {
        int tries = 0;
        long end = now + TimeUnit.MINUTES.toNanos(minutes);
        while (now < end) {
            if (backoff.over(now)) {
                tries++;
                backoff.ended(useful, now);
            }
            now += TimeUnit.SECONDS.toNanos(1);
        }
        return tries;
    }

    @Test
    void attemptsWithoutProgressBackOffToOneMinute() {
        int first = tries(10, false);
        assertTrue(first > 10 && first < 18, () -> first + " in ten minutes");
        assertEquals(10, tries(10, false));
    }

    @Test
    void progressResetsTheBackoff() {
        tries(10, false);
        now += TimeUnit.MINUTES.toNanos(1);
        assertEquals(60, tries(1, true));
    }
}
