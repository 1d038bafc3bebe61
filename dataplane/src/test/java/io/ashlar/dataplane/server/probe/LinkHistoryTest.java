package io.ashlar.dataplane.server.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ProbeReport;
import io.ashlar.metadata.model.ProbeWindows;
import org.junit.jupiter.api.Test;

final class LinkHistoryTest {

    private static final long MILLI = 1_000_000;
    private static final int PINGS_PER_WINDOW = 20;

    private final LinkHistory history = new LinkHistory();
    private long now;
    private long retransmissions;

    private ProbeReport.Link report() {
        return history.report(new ServerId("other"), 1);
    }

    /** A window in which every probe is answered after these times. */
    private void window(long smallMillis, long largeMillis) {
        for (int i = 0; i < PINGS_PER_WINDOW; i++) {
            now += 250 * MILLI;
            boolean large = history.pinging(now, retransmissions);
            history.ponged(now + (large ? largeMillis : smallMillis) * MILLI, retransmissions);
        }
        history.endWindow();
    }

    private void stallOnALargeProbe() {
        while (!history.pinging(now, 0)) {
            history.ponged(now, 0);
        }
        history.broke();
    }

    @Test
    void aHealthyLinkHasOnlyAnswers() {
        window(0, 1);
        assertEquals(new ProbeReport.Link(new ServerId("other"), 1, 0b10, 0, 0, 0, 0, 0), report());
    }

    @Test
    void aLowBandwidthIsSlowButALongDistanceIsNot() {
        window(10, 55);
        window(0, 10); // a fast link of a machine that has other work
        assertEquals(0, report().slow());
        for (int i = 0; i < ProbeWindows.PERSISTENT; i++) {
            window(0, 21);
        }
        assertEquals(0b11110, report().slow());
        assertEquals(21_000, report().transferMicros());
    }

    @Test
    void aLateAnswerIsLossOnlyAfterARetransmission() {
        window(400, 400);
        assertEquals(0, report().lossy());
        assertFalse(history.pinging(now, 0));
        history.ponged(now + 210 * MILLI, 1);
        assertEquals(1, report().lossy());
    }

    @Test
    void aProbeBehindAnotherSaysNothingAboutLoss() {
        history.pinging(now, 0);
        history.ponged(now, 0);
        assertTrue(history.pinging(now, 0));
        assertFalse(history.pinging(now, 0));
        history.ponged(now + 500 * MILLI, 9);
        history.ponged(now + 500 * MILLI, 9);
        assertEquals(0, report().lossy());
    }

    @Test
    void largePacketsAreLostAfterThreeStallsInARow() {
        stallOnALargeProbe();
        stallOnALargeProbe();
        window(0, 1);
        stallOnALargeProbe();
        stallOnALargeProbe();
        assertEquals(0, report().stalled());
        stallOnALargeProbe();
        assertEquals(1, report().stalled());
    }

    @Test
    void largePacketsAreLostWhileOnlyAConnectionWithSmallOnesWorks() {
        for (int i = 0; i < 11; i++) {
            history.pongedWithSmallPackets();
        }
        assertEquals(0, report().stalled());
        history.pongedWithSmallPackets();
        assertEquals(1, report().stalled());
    }

    @Test
    void theHistoryEnds() {
        window(0, 1);
        for (int i = 1; i < ProbeWindows.KEPT; i++) {
            assertTrue(history.hasAnswered());
            history.endWindow();
        }
        assertFalse(history.hasAnswered());
    }
}
