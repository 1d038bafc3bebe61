package io.ashlar.dataplane.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LinkPaceTest {
    private static final long SUFFERED = 1000;
    private static final long BEAT = SUFFERED / LinkPace.BEATS;

    private LinkPace pace = new LinkPace(Duration.ofNanos(SUFFERED), true, 0);
    private long now;

    private void answeredBeats(int count) {
        for (int i = 0; i < count; i++) {
            pace.heard(now + 1);
            now += pace.pauseNanos();
            assertFalse(pace.tooLong(now));
        }
    }

    /** From now until a peer that says nothing is given up. */
    private long patience() {
        long since = now;
        do {
            now += pace.pauseNanos();
        } while (!pace.tooLong(now));
        return now - since;
    }

    @Test
    void aQuietLinkRestsAndStillFindsASilentPeer() {
        answeredBeats(LinkPace.QUIET_BEATS - 1);
        assertEquals(BEAT, pace.pauseNanos());
        answeredBeats(3);
        assertEquals(SUFFERED, pace.pauseNanos());
        assertEquals(SUFFERED + BEAT, patience());
    }

    @Test
    void theSideThatOnlyAnswersNeverRests() {
        pace = new LinkPace(Duration.ofNanos(SUFFERED), false, 0);
        answeredBeats(2 * LinkPace.QUIET_BEATS);
        assertEquals(BEAT, pace.pauseNanos());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageWaitsNoLongerThanOnALinkThatNeverRested(boolean routine) {
        long awake = patience();
        answeredBeats(LinkPace.QUIET_BEATS);

        assertTrue(pace.used(routine));
        pace.restart(now);

        assertEquals(awake, patience());
    }

    @Test
    void theRestGoesOnAfterARoutineMessageOnly() {
        answeredBeats(LinkPace.QUIET_BEATS);
        assertTrue(pace.used(/* routine= */ true));
        answeredBeats(1);
        assertTrue(pace.used(/* routine= */ false));
        answeredBeats(LinkPace.QUIET_BEATS - 1);
        assertFalse(pace.used(/* routine= */ true));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, LinkPace.QUIET_BEATS})
    void afterASleepOfItsOwnItReadsFirst(int beats) {
        answeredBeats(beats);
        now += 5 * SUFFERED;
        assertFalse(pace.tooLong(now));
        assertEquals(pace.pauseNanos(), patience());
    }

    @Test
    void anAnswerFromBeforeTheSleepShortensNoReprieve() {
        answeredBeats(1);

        pace.heard(now + 1);

        assertFalse(pace.tooLong(now + 5 * SUFFERED));
        assertEquals(BEAT, pace.pauseNanos());
    }
}
