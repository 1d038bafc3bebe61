package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.server.ServerConfig.Scrub;
import io.ashlar.dataplane.store.log.state.LocationMemory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerSizingTest {

    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long TIB = 1L << 40;

    @Test
    void theDevicesShareAnEighthOfALargeMachine() {
        assertEquals(8 * GIB, ServerSizing.mapBytes(256 * GIB, 4 * GIB, 4));
    }

    @Test
    void eachDeviceGetsOneGibibyteIfThatFitsOrTheMemoryIsUnknown() {
        assertEquals(GIB, ServerSizing.mapBytes(4 * GIB, 256 * MIB, 1));
        assertEquals(GIB, ServerSizing.mapBytes(0, 4 * GIB, 1));
        assertEquals(GIB, ServerSizing.mapBytes(32 * GIB, 512 * MIB, 12));
    }

    @Test
    void theCachesFitBesideTheHeapAndTheBuffersForAnyNumberOfDevices() {
        for (long memory = GIB; memory <= TIB; memory += memory / 8) {
            // The launcher's choice, and a heap that an operator has enlarged.
            long launched = Math.clamp(Long.highestOneBit(memory / 48), 256 * MIB, 8 * GIB);
            for (long heap : new long[] {launched, memory / 4}) {
                for (int devices = 1; devices <= 100; devices++) {
                    long pages = ServerSizing.mapBytes(memory, heap, devices);
                    long caches =
                            pages * devices + ServerSizing.locationBytes(memory, heap, devices);
                    String sizes = "%s of %s for %s devices".formatted(caches, memory, devices);
                    assertTrue(pages >= MIB, sizes);
                    assertTrue(caches + 2 * heap + 256 * MIB < memory, sizes);
                }
            }
        }
    }

    @Test
    void aServerWithoutRoomForCachesKeepsASmallOne() {
        assertEquals(32 * MIB, ServerSizing.mapBytes(512 * MIB, 256 * MIB, 1));
        assertEquals(MIB, ServerSizing.mapBytes(512 * MIB, 256 * MIB, 100));
        assertEquals(0, ServerSizing.locationBytes(512 * MIB, 256 * MIB, 1));
    }

    @Test
    void aSmallHeapLimitsTheMapCache() {
        assertEquals(2 * GIB, ServerSizing.mapBytes(256 * GIB, 256 * MIB, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 16, 32, 64, 256})
    void eightGibibytesForEachTebibyteHoldAllLocations(long gib) {
        long heap = Math.max(256 * MIB, gib * GIB / 64) / 30 * 29;
        MapCacheSizes sizes =
                new MapCacheSizes(
                        ServerSizing.mapBytes(gib * GIB, heap, 1),
                        ServerSizing.locationBytes(gib * GIB, heap, 1));
        assertEquals(sizes, sizes.within(heap, 1));
        long pages = gib / 8 * TIB / MIB - sizes.pageBytes() / 4096;
        assertTrue(LocationMemory.bytesFor(pages) <= sizes.locationBytes());
        assertTrue(sizes.locationBytes() <= gib / 8 * 1536 * MIB);
    }

    @Test
    void locationsGetNoMemoryIfTheDevicesHaveTakenIt() {
        assertEquals(0, ServerSizing.locationBytes(32 * GIB, 512 * MIB, 12));
        assertEquals(0, ServerSizing.locationBytes(0, 4 * GIB, 1));
    }

    @Test
    void aHeapThatIsTooSmallReducesTheCachesAndNamesTheSizeThatFits() {
        MapCacheSizes wanted = new MapCacheSizes(10 * GIB, 31 * GIB);
        assertEquals(new MapCacheSizes(10 * GIB, 0), wanted.within(1024 * MIB, 2));
        assertEquals(new MapCacheSizes(10 * GIB, 31 * GIB / 2), wanted.within(1536 * MIB, 2));
        assertEquals(new MapCacheSizes(5 * GIB, 0), wanted.within(512 * MIB, 2));
        assertEquals(2151, wanted.neededHeapMib(2));
        assertEquals(wanted, wanted.within(2151 * MIB / 30 * 29, 2));
    }

    @Test
    void theScrubRateGrowsWithTheDevice() {
        assertEquals(16 * MIB, ServerSizing.scrubRate(Scrub.AUTOMATIC, TIB));
        assertEquals(41, ServerSizing.scrubRate(Scrub.AUTOMATIC, 15_000_000_000_000L) / MIB);
        assertEquals(128 * MIB, ServerSizing.scrubRate(Scrub.AUTOMATIC, 128 * TIB));
    }

    @Test
    void aConfiguredScrubRateIsKept() {
        assertEquals(
                MIB,
                ServerSizing.scrubRate(
                        new Scrub(MIB, Duration.ofDays(1), /* followsCapacity= */ false),
                        128 * TIB));
    }
}
