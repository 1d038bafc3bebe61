package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FollowerPaceTest {
    private static final long CALM = Calm.BEFORE_REST.toNanos();

    private final FollowerPace pace = new FollowerPace(Calm.BEFORE_REST, 0);

    @ParameterizedTest
    @CsvSource({"8, 400, 1", "7, 451, 1", "7, 0, 51"})
    void anEntryOrADelayEndsTheRestForAWhile(long next, long silent, long roundTrip) {
        assertFalse(pace.rests(7, 0, 1, 0));
        assertTrue(pace.rests(7, 450, 50, CALM));

        assertFalse(pace.rests(next, silent, roundTrip, CALM));
        assertFalse(pace.rests(next, 0, 1, 2 * CALM - 1));
        assertTrue(pace.rests(next, 0, 1, 2 * CALM));
    }

    @Test
    void aReadThatWaitsForAHeartbeatEndsIt() {
        assertTrue(pace.rests(0, 0, 1, CALM));
        pace.hurry(CALM);
        assertFalse(pace.rests(0, 0, 1, CALM));
    }
}
