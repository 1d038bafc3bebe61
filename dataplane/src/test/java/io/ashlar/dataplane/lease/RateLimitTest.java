package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.VolumeLimits;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimitTest {

    private static final long SECOND = 1_000_000_000L;

    /** The number of requests that a client completes at this queue depth. */
    private static long asked(RateLimit limit, int underWay, int bytes, long until) {
        PriorityQueue<Long> free = new PriorityQueue<>();
        Random random = new Random(underWay);
        for (int i = 0; i < underWay; i++) {
            free.add(0L);
        }
        long asked = 0;
        long restUntil = 0;
        while (restUntil < until) {
            long late = random.nextInt(2_000_000); // timer jitter
            long now = Math.max(free.remove(), restUntil + late);
            restUntil = now + Math.max(0, limit.charge(bytes, now));
            free.add(now + 50_000 + random.nextInt(3_000_000));
            asked++;
        }
        return asked;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, 128})
    void theLimitHoldsAtAnyQueueDepth(int underWay) {
        RateLimit limit = new RateLimit(new VolumeLimits(250, 0, Duration.ZERO), 0);
        assertEquals(2500.0, (double) asked(limit, underWay, 4096, 10 * SECOND), 50);
        // At queue depth 1, part of each delay is spent on answering the request.
        double throttledNanos = (double) limit.throttledNanos() / SECOND;
        assertTrue(throttledNanos > 7 && throttledNanos < 10.1, throttledNanos + " of 10 s");
    }

    @Test
    void bytesAreLimitedToo() {
        VolumeLimits limits = new VolumeLimits(100_000, 10 << 20, Duration.ZERO);
        long asked = asked(new RateLimit(limits, 0), 8, 64 << 10, 10 * SECOND);
        assertEquals(1600.0, (double) asked, 32);
    }

    @Test
    void anIdleClientEarnsABurst() {
        RateLimit limit = new RateLimit(new VolumeLimits(100, 0, Duration.ofSeconds(5)), 0);
        long now = 60 * SECOND;
        for (int i = 0; i < 500; i++) {
            assertTrue(limit.charge(4096, now) <= 0);
        }
        assertEquals(0, limit.throttledNanos());
        assertEquals(SECOND / 100, limit.charge(4096, now));
    }

    /** It is forwarded to another server in that many pieces. */
    @Test
    void aLongRequestCountsAsSeveral() {
        RateLimit limit = new RateLimit(new VolumeLimits(100, 0, Duration.ZERO), 0);
        assertEquals(32 * SECOND / 100, limit.charge(32 << 20, 0));
    }
}
