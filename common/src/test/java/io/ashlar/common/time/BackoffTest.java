package io.ashlar.common.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {

    private static final Duration FIRST = Duration.ofMillis(100);
    private static final Duration LIMIT = Duration.ofMillis(500);

    private static List<Long> millis(Backoff backoff, int count) {
        return Stream.generate(backoff::next).limit(count).map(Duration::toMillis).toList();
    }

    @Test
    void delaysDoubleUpToTheLimitAndAreAtLeastHalfOfTheirCeiling() {
        assertEquals(
                List.of(100L, 200L, 400L, 500L, 500L),
                millis(new Backoff(FIRST, LIMIT, () -> 1), 5));
        assertEquals(
                List.of(50L, 100L, 200L, 250L, 250L),
                millis(new Backoff(FIRST, LIMIT, () -> 0), 5));
    }

    @Test
    void callersThatFailTogetherDoNotRetryTogether() {
        Stream<Duration> first = Stream.generate(() -> new Backoff(FIRST, LIMIT).next()).limit(100);
        assertTrue(first.distinct().count() > 50);
    }

    @Test
    void aPollingLoopWaitsForTheDelayUntilItIsReset() {
        Backoff backoff = new Backoff(FIRST, LIMIT, () -> 1);
        long now = -7;
        assertTrue(backoff.ready(now));
        backoff.failed(now);
        assertFalse(backoff.ready(now + FIRST.toNanos() - 1));
        assertTrue(backoff.ready(now + FIRST.toNanos()));
        backoff.failed(now);
        assertFalse(backoff.ready(now + FIRST.toNanos()));
        backoff.reset();
        assertTrue(backoff.ready(now));
        assertEquals(FIRST, backoff.next());
    }

    @Test
    void refusesDelaysThatCannotGrow() {
        assertThrows(IllegalArgumentException.class, () -> new Backoff(Duration.ZERO, LIMIT));
        assertThrows(IllegalArgumentException.class, () -> new Backoff(LIMIT, FIRST));
    }
}
