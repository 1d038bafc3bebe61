package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which block map pages stay in memory. */
class MapCacheTest {

    private static final int CACHE_PAGES = 32;
    private static final int MAP_PAGES = 200;
    private static final LogOptions OPTIONS =
            new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, CACHE_PAGES, 1);

    /** A device with one block of data in each map page. */
    private static final class Filled {
        private final BenchDevice device;

        Filled(DeviceEnvironment environment) throws IOException {
            ForgetfulDisk disk = new ForgetfulDisk();
            Samples.format(disk, 16L << 20, 1 << 20);
            device = new BenchDevice(disk, environment, OPTIONS);
            device.create(M1, 1, (long) MAP_PAGES * Blocks.PER_PAGE);
            for (int page = 0; page < MAP_PAGES; page++) {
                device.change(M1, page + 1, Samples.data(block(page), payload(page, 1)));
            }
            device.pass(1);
        }

        private static long block(int page) {
            return (long) page * Blocks.PER_PAGE;
        }

        /** Reads and checks the block of each page in {@code [first, end)}; returns the misses. */
        long read(int first, int end) {
            long before = device.device().cache.misses();
            for (int page = first; page < end; page++) {
                assertEquals(payload(page, 1), device.read(M1, range(block(page), 1)));
                device.flush();
            }
            return device.device().cache.misses() - before;
        }

        long cachedPages() {
            var map = device.device().mirrors.firstEntry().getValue().map;
            return IntStream.range(0, MAP_PAGES).filter(page -> map.loaded(page) != null).count();
        }
    }

    private final DeviceEnvironment environment = Samples.environment("boot-1", () -> 5);

    @Test
    void aPassOverTheVolumeDoesNotDisplacePagesThatAreInUse() throws IOException {
        Filled filled = new Filled(environment);
        assertEquals(8, filled.read(0, 8));
        for (int page = 8; page < 160; page += 4) {
            assertEquals(0, filled.read(0, 8));
            assertEquals(4, filled.read(page, page + 4));
        }
    }

    @Test
    void pagesThatAreNoLongerUsedAreReplaced() throws IOException {
        Filled filled = new Filled(environment);
        for (int first : new int[] {0, 0, 100, 100, 100}) {
            filled.read(first, first + 16);
        }
        assertEquals(0, filled.read(100, 116));
        filled.read(20, 100);
        assertEquals(16, filled.read(0, 16));
    }

    @Test
    void theLimitHoldsWhileEveryPageIsInUse() throws IOException {
        Filled filled = new Filled(environment);
        for (int page = 0; page < MAP_PAGES; page++) {
            filled.read(Math.max(0, page - CACHE_PAGES), page + 1);
            assertEquals(CACHE_PAGES, filled.cachedPages());
        }
    }
}
