package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import org.junit.jupiter.api.Test;

/** Tests how a loop's running time and the silence of servers are measured. */
final class LivenessTest {

    private static final long MS = 1_000_000;
    private static final ServerId SERVER = new ServerId("s");

    private final Liveness liveness = new Liveness();

    @Test
    void anIdleLoopAndASmallDelayAreNoPause() {
        liveness.running(0, 1000 * MS);
        liveness.running(1200 * MS, 1225 * MS);
        assertEquals(0, liveness.ago(1200 * MS, 1200 * MS));
    }

    @Test
    void pausesAreSkippedAlsoBeforeTheNextTick() {
        liveness.running(0, 0);
        liveness.running(1000 * MS, 1000 * MS);
        assertEquals(100 * MS, liveness.ago(300 * MS, 9000 * MS));
        liveness.running(9000 * MS, 9025 * MS);
        assertEquals(100 * MS, liveness.ago(300 * MS, 9000 * MS));
        assertEquals(1100 * MS, liveness.ago(100 * MS, 9000 * MS));
    }

    @Test
    void aLoopThatIsAlwaysLateStillFindsASilentServer() {
        liveness.heard(SERVER, 0);
        for (long now = 0; now <= 7000 * MS; now += 1000 * MS) {
            liveness.running(now, now);
            assertEquals(now == 7000 * MS, liveness.silent(SERVER, 1250 * MS, now));
        }
    }

    @Test
    void anAnsweredProbeEndsTheSilenceOfALinkThatIsBeingMade() {
        liveness.connecting(SERVER, 0);
        liveness.probed(SERVER, 2000 * MS);
        assertTrue(liveness.isConnecting(SERVER));
        assertFalse(liveness.silent(SERVER, 1250 * MS, 3000 * MS));
    }

    /** The kernel of a frozen process accepts connections. */
    @Test
    void anAcceptedConnectionEndsAFailureButNotTheSilence() {
        liveness.connecting(SERVER, 0);
        liveness.connectFailed(SERVER, 10 * MS);
        assertFalse(liveness.isConnecting(SERVER));
        liveness.connecting(SERVER, 2000 * MS);
        assertTrue(liveness.isConnecting(SERVER));
        assertTrue(liveness.silent(SERVER, 1250 * MS, 2000 * MS));
    }
}
