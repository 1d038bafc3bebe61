package io.ashlar.metadata.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SlowPeersTest {

    private static final long POLL_NANOS = 100_000_000L;
    private static final HostPort LAST = new HostPort("10.0.0.3", 1);

    private final SlowPeers peers = new SlowPeers();
    private long polls;
    private long index = 10_000;

    /** The log grows by one entry with each poll, and the peers lack this many entries. */
    private void pass(int seconds, int second, int third) {
        for (int i = 0; i < 10 * seconds; i++) {
            index++;
            peers.poll(
                    index,
                    Map.of(
                            new HostPort("10.0.0.1", 1),
                            index,
                            new HostPort("10.0.0.2", 1),
                            index - second,
                            LAST,
                            index - third),
                    ++polls * POLL_NANOS);
        }
    }

    @Test
    void aPeerThatKeepsLaggingIsSlowUntilAMinuteAfterThat() {
        pass(14, 0, 5);
        assertEquals(Set.of(), peers.slow());
        pass(10, 0, 5);
        assertEquals(Set.of(LAST), peers.slow());
        pass(50, 0, 0);
        assertEquals(Set.of(LAST), peers.slow());
        pass(20, 0, 0);
        assertEquals(Set.of(), peers.slow());
    }

    @Test
    void neitherAMajorityNorAPeerThatCatchesUpIsSlow() {
        pass(60, 5, 5);
        pass(60, 0, 5000);
        assertEquals(Set.of(), peers.slow());
    }

    @Test
    void theResultExpiresWhileTheLogDoesNotGrow() {
        pass(30, 0, 5);
        for (int minute = 1; minute <= 12; minute++) {
            peers.poll(index, Map.of(LAST, index), (polls + 600L * minute) * POLL_NANOS);
        }
        assertEquals(Set.of(), peers.slow());
    }
}
