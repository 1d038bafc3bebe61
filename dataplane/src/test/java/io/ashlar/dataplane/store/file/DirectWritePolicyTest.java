package io.ashlar.dataplane.store.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DirectWritePolicyTest {
    private static final int MIB = 1 << 20;

    private final DirectWritePolicy policy = new DirectWritePolicy();

    /** Returns how many of these 1 MiB writes use direct I/O. */
    private int direct(int writes, Duration each) {
        int direct = 0;
        for (int i = 0; i < writes; i++) {
            if (policy.admits(MIB)) {
                policy.recordWrite(each.toNanos(), MIB);
                direct++;
            }
        }
        return direct;
    }

    @Test
    void aFastDiskMayPauseNowAndThen() {
        for (int i = 0; i < 10; i++) {
            assertEquals(1, direct(1, Duration.ofMillis(50)));
            assertEquals(200, direct(200, Duration.ofMillis(1)));
        }
    }

    @Test
    void aDiskThatTakes250MegabytesASecondKeepsUp() {
        assertEquals(10_000, direct(10_000, Duration.ofMillis(4)));
    }

    @Test
    void aSlowDiskUsesThePageCacheUntilItIsFastAgain() {
        int direct = direct(100_000, Duration.ofMillis(10));
        assertTrue(direct > 0 && direct < 200, direct + " of 100,000");
        direct((int) (DirectWritePolicy.LONGEST_PAUSE_BYTES / MIB), Duration.ofMillis(1));
        assertEquals(1000, direct(1000, Duration.ofMillis(1)));
    }

    @Test
    void aDiskThatKeepsUpBetweenItsStallsIsTriedAgainSoon() {
        int pause = (int) (DirectWritePolicy.PAUSE_BYTES / MIB);
        for (int i = 0; i < 10; i++) {
            assertEquals(1, direct(1, Duration.ofSeconds(1)));
            assertEquals(1000, direct(pause + 1000, Duration.ofMillis(1)));
        }
    }
}
