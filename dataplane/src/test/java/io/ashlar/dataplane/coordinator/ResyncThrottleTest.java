package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ResyncThrottleTest {

    private static final long MILLI = 1_000_000;

    private final ResyncThrottle throttle = new ResyncThrottle();

    @Test
    void copiesPagesInParallelWhileClientsAreIdle() {
        assertTrue(throttle.mayBegin(0, 0));
        throttle.begins(0);
        assertTrue(throttle.mayBegin(3, 0));
        assertFalse(throttle.mayBegin(4, 0));
        throttle.ended(5 * MILLI);
        assertTrue(throttle.mayBegin(0, 5 * MILLI));
        assertEquals(256, throttle.blocks(5 * MILLI));
    }

    @Test
    void pausesAsLongAsItCopiedWhileClientsAreActive() {
        throttle.asked(0);
        assertTrue(throttle.mayBegin(0, 0));
        assertTrue(throttle.blocks(0) < 256);
        throttle.begins(0);
        assertFalse(throttle.mayBegin(1, 0));
        throttle.ended(3 * MILLI);
        assertFalse(throttle.mayBegin(0, 5 * MILLI));
        assertTrue(throttle.mayBegin(0, 6 * MILLI));
    }

    @Test
    void aCopyThatHungIsFollowedByAShortPause() {
        throttle.begins(0);
        throttle.ended(60_000 * MILLI);
        throttle.asked(60_999 * MILLI);

        assertFalse(throttle.mayBegin(0, 60_999 * MILLI));
        assertTrue(throttle.mayBegin(0, 61_000 * MILLI));
    }

    @Test
    void resumesFullSpeedSoonAfterTheLastRequest() {
        throttle.asked(0);
        throttle.begins(0);
        throttle.ended(400 * MILLI);
        assertTrue(throttle.mayBegin(3, 401 * MILLI));
        assertEquals(256, throttle.blocks(401 * MILLI));
    }
}
