package io.ashlar.dataplane.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LinkPaceTest {
    private static final long TIMEOUT = 1000;
    private static final long BEAT = TIMEOUT / LinkPace.BEATS;

    private LinkPace pace = new LinkPace(Duration.ofNanos(TIMEOUT), true, 0);
    private long now;

    private void answeredBeats(int count) {
        for (int i = 0; i < count; i++) {
            pace.heard(now + 1);
            now += pace.pauseNanos();
            assertFalse(pace.timedOut(now));
        }
    }

    /** Returns the time until a silent server times out. */
    private long timeToDetect() {
        long since = now;
        do {
            now += pace.pauseNanos();
        } while (!pace.timedOut(now));
        return now - since;
    }

    @Test
    void anIdleLinkStillDetectsASilentPeer() {
        answeredBeats(LinkPace.QUIET_BEATS - 1);
        assertEquals(BEAT, pace.pauseNanos());
        answeredBeats(3);
        assertEquals(TIMEOUT, pace.pauseNanos());
        assertEquals(TIMEOUT + BEAT, timeToDetect());
    }

    @Test
    void aLateReplyLeavesTheLinkIdle() {
        answeredBeats(LinkPace.QUIET_BEATS);
        now += TIMEOUT;
        assertFalse(pace.timedOut(now));
        assertEquals(BEAT, pace.pauseNanos());

        answeredBeats(1);

        assertEquals(TIMEOUT, pace.pauseNanos());
    }

    @Test
    void theAcceptingSideNeverIdles() {
        pace = new LinkPace(Duration.ofNanos(TIMEOUT), false, 0);
        answeredBeats(2 * LinkPace.QUIET_BEATS);
        assertEquals(BEAT, pace.pauseNanos());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageWaitsNoLongerThanOnALinkThatNeverIdled(boolean routine) {
        long awake = timeToDetect();
        answeredBeats(LinkPace.QUIET_BEATS);

        assertTrue(pace.used(routine));
        pace.restart(now);

        assertEquals(awake, timeToDetect());
    }

    @Test
    void onlyARoutineMessageKeepsTheLinkIdle() {
        answeredBeats(LinkPace.QUIET_BEATS);
        assertTrue(pace.used(/* routine= */ true));
        answeredBeats(1);
        assertTrue(pace.used(/* routine= */ false));
        answeredBeats(LinkPace.QUIET_BEATS - 1);
        assertFalse(pace.used(/* routine= */ true));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, LinkPace.QUIET_BEATS})
    void afterItsOwnStallItReadsFirst(int beats) {
        answeredBeats(beats);
        now += 5 * TIMEOUT;
        assertFalse(pace.timedOut(now));
        assertEquals(pace.pauseNanos(), timeToDetect());
    }

    @Test
    void answeredHeartbeatsFallOnTheGrid() {
        answeredBeats(1);
        assertEquals(BEAT - 100, pace.delayNanos(now + 100));
    }

    @Test
    void theGridDoesNotShortenTheWaitForAReplyAfterAStall() {
        pace.heard(1);
        now = 5 * TIMEOUT + 100;
        assertFalse(pace.timedOut(now));
        assertEquals(BEAT, pace.delayNanos(now));
    }

    @Test
    void theGridDoesNotShortenTheWaitForALateReplyOnAnIdleLink() {
        answeredBeats(LinkPace.QUIET_BEATS);
        now += TIMEOUT + 100;
        assertFalse(pace.timedOut(now));
        assertEquals(BEAT, pace.delayNanos(now));
    }

    @Test
    void aReplyFromBeforeAStallDoesNotShortenTheGracePeriod() {
        answeredBeats(1);

        pace.heard(now + 1);

        assertFalse(pace.timedOut(now + 5 * TIMEOUT));
        assertEquals(BEAT, pace.pauseNanos());
    }
}
