package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which block map pages stay in memory. */
class MapCacheTest {

    private static final int CACHE_PAGES = 32;
    private static final int MAP_PAGES = 200;
    private static final LogOptions OPTIONS =
            new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, CACHE_PAGES, 1, true);

    private static long block(int page) {
        return (long) page * Blocks.PER_PAGE;
    }

    /** Writes one block of data in each map page. */
    private static void fill(DeviceClient device, int seed) {
        device.create(M1, 1, block(MAP_PAGES));
        for (int page = 0; page < MAP_PAGES; page++) {
            device.change(M1, page + 1, Samples.data(block(page), payload(seed + page, 1)));
        }
    }

    private static final class Filled {
        private final BenchDevice device;
        private boolean failsSyncs;

        Filled(DeviceEnvironment environment) throws IOException {
            ForgetfulDisk disk = new ForgetfulDisk();
            Samples.format(disk, 16L << 20, 1 << 20);
            FaultyFiles.Fault fault =
                    new FaultyFiles.Fault() {
                        @Override
                        public void sync(String name, DeviceFile file) throws IOException {
                            if (failsSyncs) {
                                throw new IOException("Input/output error");
                            }
                            file.sync();
                        }
                    };
            device = new BenchDevice(new FaultyFiles(disk, fault), environment, OPTIONS);
            fill(device, 0);
            device.pass(1);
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

    /** The busy device makes passes over some pages, while the other does its own work. */
    private static void compete(Filled busy, int pages, Runnable other) {
        for (int pass = 0; pass < 20; pass++) {
            for (int page = 0; page < pages; page += 4) {
                busy.read(page, page + 4);
                other.run();
            }
        }
    }

    @Test
    void aBusyDeviceTakesTheMemoryOfAnIdleOneAndReturnsIt() throws IOException {
        Filled first = new Filled(environment);
        Filled second = new Filled(environment);
        for (List<Filled> busyAndIdle : List.of(List.of(first, second), List.of(second, first))) {
            Filled busy = busyAndIdle.getFirst();
            Filled idle = busyAndIdle.getLast();
            compete(
                    busy,
                    52,
                    () -> {
                        idle.device.pass(1);
                        assertTrue(busy.cachedPages() + idle.cachedPages() <= 2 * CACHE_PAGES);
                    });
            assertEquals(0, busy.read(0, 52));
        }
    }

    @Test
    void aDeviceKeepsThePagesThatItUses() throws IOException {
        Filled steady = new Filled(environment);
        steady.read(0, 20);
        steady.read(0, 20);
        Filled scanning = new Filled(environment);
        compete(scanning, MAP_PAGES, () -> steady.read(0, 20));
        assertEquals(0, steady.read(0, 20));
        assertTrue(scanning.cachedPages() > CACHE_PAGES);
    }

    @Test
    void anIdleDeviceKeepsAQuarterOfItsShare() throws IOException {
        Filled idle = new Filled(environment);
        Filled busy = new Filled(environment);
        compete(busy, MAP_PAGES, () -> idle.device.pass(1));
        assertEquals(CACHE_PAGES / 4, idle.cachedPages());
        assertEquals(2 * CACHE_PAGES - CACHE_PAGES / 4, busy.cachedPages());
    }

    @Test
    void dirtyPagesRegainTheShareOfTheirDevice() throws IOException {
        Filled writer = new Filled(environment);
        Filled reader = new Filled(environment);
        compete(reader, MAP_PAGES, () -> writer.device.pass(1));
        int pages = CACHE_PAGES / 4;
        long seq = MAP_PAGES;
        int mostDirty = 0;
        for (int i = 0; i < 20 * pages; i++) {
            writer.device.change(M1, ++seq, Samples.data(block(i % pages), payload(i, 1)));
            mostDirty = Math.max(mostDirty, writer.device.device().cache.dirty());
            writer.device.pass(1);
            reader.device.pass(1);
        }
        assertEquals(pages, mostDirty);
    }

    @Test
    void anEventLoopDoesNotEvictPagesForOtherDevices() throws IOException {
        Filled inline = new Filled(environment);
        inline.device.runInline();
        compete(new Filled(environment), MAP_PAGES, inline.device::flush);
        assertEquals(CACHE_PAGES, inline.cachedPages());
    }

    @Test
    void aFailedDeviceGivesUpItsMemory() throws IOException {
        Filled failed = new Filled(environment);
        failed.read(0, MAP_PAGES);
        failed.failsSyncs = true;
        failed.device.change(M1, MAP_PAGES + 1, Samples.data(1, payload(1, 1)));
        failed.device.failed(M1, new StoreRequest.Sync());
        Filled busy = new Filled(environment);
        compete(busy, 52, failed.device::tick);
        assertEquals(0, busy.read(0, 52));
    }

    @Test
    void aClosedDeviceTakesItsShareAlong() throws IOException {
        Filled idle = new Filled(environment);
        Filled busy = new Filled(environment);
        compete(busy, MAP_PAGES, () -> idle.device.pass(1));
        idle.device.close();
        busy.read(0, MAP_PAGES);
        assertEquals(CACHE_PAGES, busy.cachedPages());
    }

    @Test
    void aRacingReaderMayLookUpAnOffsetOfALargerDevice() throws IOException {
        assertEquals(0, new Filled(environment).device.device().segments.generationAt(1L << 40));
    }

    @Test
    void concurrentDevicesNeverSeeEachOthersPages(@TempDir Path directory) throws Exception {
        DeviceOpener opener = new DeviceOpener(Samples.CLUSTER, OPTIONS, 0);
        List<Callable<Void>> clients = new ArrayList<>();
        for (int seed : new int[] {1000, 2000, 3000}) {
            Path path = Files.createDirectory(directory.resolve("device-" + seed));
            Samples.format(path, "32MiB");
            clients.add(() -> {
                try (LogStore store = opener.open(path)) {
                    fill(new BlockingClient(store), seed);
                }
                for (int run = 0; run < 3; run++) {
                    try (LogStore store = opener.open(path)) {
                        readAtRandom(new BlockingClient(store), seed, new Random(seed + run));
                    }
                }
                return null;
            });
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Void> client : threads.invokeAll(clients)) {
                client.get();
            }
        }
    }

    private static void readAtRandom(DeviceClient device, int seed, Random random) {
        for (int i = 0; i < 1000; i++) {
            int page = random.nextInt(1 + random.nextInt(MAP_PAGES));
            assertEquals(payload(seed + page, 1), device.read(M1, range(block(page), 1)));
        }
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
