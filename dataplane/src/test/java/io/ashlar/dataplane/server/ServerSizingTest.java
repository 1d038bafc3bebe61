package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.server.ServerConfig.Scrub;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ServerSizingTest {

    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long TIB = 1L << 40;

    @Test
    void theDevicesShareAnEighthOfALargeMachine() {
        assertEquals(8 * GIB, ServerSizing.mapBytes(256 * GIB, 4 * GIB, 4));
    }

    @Test
    void aSmallOrUnknownMachineKeepsOneGibibyteForEachDevice() {
        assertEquals(GIB, ServerSizing.mapBytes(4 * GIB, 256 * MIB, 1));
        assertEquals(GIB, ServerSizing.mapBytes(0, 4 * GIB, 1));
        assertEquals(GIB, ServerSizing.mapBytes(32 * GIB, 512 * MIB, 12));
    }

    @Test
    void aSmallHeapLimitsTheMapCache() {
        assertEquals(2 * GIB, ServerSizing.mapBytes(256 * GIB, 256 * MIB, 1));
    }

    @Test
    void theScrubRateGrowsWithTheDevice() {
        assertEquals(16 * MIB, ServerSizing.scrubRate(Scrub.AUTOMATIC, TIB));
        assertEquals(41, ServerSizing.scrubRate(Scrub.AUTOMATIC, 15_000_000_000_000L) / MIB);
        assertEquals(128 * MIB, ServerSizing.scrubRate(Scrub.AUTOMATIC, 128 * TIB));
    }

    @Test
    void aConfiguredScrubRateIsKept() {
        assertEquals(MIB, ServerSizing.scrubRate(new Scrub(MIB, Duration.ofDays(1)), 128 * TIB));
    }
}
