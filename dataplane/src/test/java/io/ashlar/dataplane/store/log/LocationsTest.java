package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.ZeroRule;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares a device that has only the locations of most blocks in memory with a model. */
class LocationsTest {

    private static final int PAGES = 24;

    /** The tests use the first blocks of each page. */
    private static final int USED = 40;

    private final Map<Long, Payload> model = new HashMap<>();
    private final Map<Cut, Map<Long, Payload>> snapshots = new HashMap<>();
    private final ForgetfulDisk disk = new ForgetfulDisk();
    private Random random = new Random(1);
    private LocatedDevice device;
    private long seq;

    @BeforeEach
    void format() throws IOException {
        Samples.format(disk, 16 << 20, 128 << 10);
        device = LocatedDevice.open(disk, PAGES);
        device.create(M1, 1, (long) PAGES * Blocks.PER_PAGE);
    }

    private void reopen(int locationPages) throws IOException {
        device.bench.close();
        device = LocatedDevice.open(disk, locationPages);
    }

    private void fill() {
        for (long page = 0; page < PAGES; page++) {
            for (int i = 0; i < USED; i += 8) {
                write(page * Blocks.PER_PAGE + i, 8);
            }
        }
    }

    private long anyBlock(int count) {
        return (long) random.nextInt(PAGES) * Blocks.PER_PAGE + random.nextInt(USED - count + 1);
    }

    private void write(long first, int count) {
        Payload data = Samples.compressible(++seq, count);
        device.change(M1, seq, Samples.data(first, data));
        for (int i = 0; i < count; i++) {
            model.put(first + i, data.slice(i, 1));
        }
        disk.forget();
    }

    private void assertRead(long first, int count) {
        assertContent(model, first, device.read(M1, range(first, count)));
        snapshots.forEach((cut, then) ->
                assertContent(then, first, device.readAsOf(M1, cut, range(first, count))));
    }

    private static void assertContent(Map<Long, Payload> expected, long first, Payload found) {
        assertEquals(-1, found.firstCorrupt());
        for (int i = 0; i < found.blocks(); i++) {
            assertEquals(
                    expected.getOrDefault(first + i, Payload.zeros(1)),
                    found.slice(i, 1),
                    "block " + (first + i));
        }
    }

    private void assertEverything() {
        for (long page = 0; page < PAGES; page++) {
            for (int i = 0; i <= USED; i += 16) {
                assertRead(page * Blocks.PER_PAGE + i, 16);
            }
        }
    }

    private void snapshot() {
        SnapshotId id = new SnapshotId(++seq);
        device.change(M1, seq, new Change.Snapshot(id));
        snapshots.put(new Cut(id, new Position(1, seq)), Map.copyOf(model));
    }

    private void deleteSnapshots() {
        device.done(M1, new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(seq + 1)));
        snapshots.clear();
    }

    @ParameterizedTest
    @CsvSource({"1,24,false", "2,24,true", "3,9,false", "4,9,true"})
    void agreesWithTheModel(long seed, int locationPages, boolean compressing) throws IOException {
        random = new Random(seed);
        reopen(locationPages);
        fill();
        for (int step = 0; step < 4000; step++) {
            int count = 1 + random.nextInt(4);
            long first = anyBlock(count);
            int choice = random.nextInt(1000);
            if (choice < 600) {
                write(first, count);
            } else if (choice < 620) {
                device.change(M1, ++seq, new Change.Zero(range(first, count), step % 2 == 0));
                LongStream.range(first, first + count).forEach(model::remove);
            } else if (choice < 622 && snapshots.isEmpty()) {
                snapshot();
            } else if (choice < 628) {
                deleteSnapshots();
            } else if (choice < 630) {
                reopen(locationPages);
            } else if (choice < 632) {
                device = LocatedDevice.open(disk, locationPages); // the process was killed
            } else if (choice < 640) {
                (compressing ? device.bench.compressing() : device.bench).pass(1);
            } else {
                assertRead(first, count);
            }
        }
        assertEquals(compressing, device.state().segments.savedBytes() > 0);
        assertEverything();
        deleteSnapshots();
        device.bench.pass(1);
        assertEquals(model.size(), Arrays.stream(device.state().segments.liveBlocks()).sum());
        reopen(0);
        assertEverything();
    }

    @Test
    void afterARestartReadsNeedNoMapPageOnceTheLocationsAreLoaded() throws IOException {
        fill();
        device.bench.pass(10);
        reopen(PAGES);
        assertEquals(0, device.state().cache.locations().size());
        assertRead(anyBlock(1), 1);

        device.bench.pass(1);
        long misses = device.misses();
        device.fastReads = 0;
        assertEverything();
        assertEquals(3 * PAGES, device.fastReads);
        assertEquals(misses, device.misses());
    }

    @Test
    void aSnapshotThatNoBlockHasLeftNeedsNoMapPageEither() {
        fill();
        snapshot();
        device.bench.pass(10);
        long misses = device.misses();
        assertEverything();
        Cut cut = snapshots.keySet().iterator().next();
        RunQuery query = new RunQuery(range(USED - 2, 4), Optional.of(cut), OptionalLong.empty());
        StoreAnswer status = device.settle(M1, new StoreRequest.ListRuns(query));
        assertEquals(misses, device.misses());
        assertEquals(device.bench.settle(M1, new StoreRequest.ListRuns(query)), status);
    }

    @Test
    void writesAndCleaningRarelyNeedAMapPage() throws IOException {
        fill();
        double[] perChange = new double[2];
        for (int i = 0; i < 2; i++) {
            reopen(i * PAGES);
            device.bench.pass(1);
            long misses = device.misses();
            IntStream.range(0, 4000).forEach(_ -> write(anyBlock(1), 1));
            long moved = device.bench.cleanedBytes() / Blocks.SIZE;
            assertTrue(moved > 0);
            perChange[i] = (device.misses() - misses) / (4000.0 + moved);
        }
        assertTrue(perChange[0] > 0.5 && perChange[1] < 0.07, Arrays.toString(perChange));
    }

    @Test
    void recoveryAndSparseMapsKeepNoLocations() throws IOException {
        fill();
        for (long page = 0; page < PAGES; page++) {
            Change trim = new Change.Zero(range(page * Blocks.PER_PAGE + USED, 1), true);
            device.done(
                    M1,
                    new StoreRequest.Create(
                            Samples.label(
                                    1,
                                    (long) PAGES * Blocks.PER_PAGE,
                                    ZeroRule.SKIP_ZEROED_AND_UNWRITTEN)));
            device.change(M1, ++seq, trim); // replay loads its page without changing it
        }
        device = LocatedDevice.open(disk, PAGES);
        assertEquals(0, device.state().cache.locations().size());

        device.create(M1, 1, 5L * PAGES * Blocks.PER_PAGE);
        device.bench.pass(1);
        assertEverything();
        assertEquals(0, device.state().cache.locations().size());
    }

    /** Without memory for locations, tags are of no use. */
    @Test
    void aDeviceKeepsItsFormatUnlessItNeedsAndHasLocations() throws IOException {
        write(0, 1);
        device.bench.pass(3);
        assertEquals(DeviceTable.VERSION, device.state().version);
        reopen(0);
        fill();
        device.bench.pass(3);
        assertEquals(DeviceTable.VERSION, device.state().version);
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true"})
    void aDamagedPageIsRestoredFromItsLocations(boolean compressing, boolean withSnapshot)
            throws IOException {
        fill();
        if (withSnapshot) {
            snapshot();
        }
        fill();
        if (!withSnapshot) {
            for (long page = 0; page < PAGES; page++) {
                device.change(M1, ++seq, new Change.Zero(range(page * Blocks.PER_PAGE, 1), true));
                model.remove(page * Blocks.PER_PAGE);
            }
        }
        (compressing ? device.bench.compressing() : device.bench).pass(600);
        assertEquals(compressing, device.state().segments.savedBytes() > 0);
        int page =
                IntStream.range(0, PAGES)
                        .filter(number -> device.map().locations(number) != null)
                        .findFirst()
                        .orElseThrow();
        damage(page);

        assertInstanceOf(
                StoreAnswer.Verified.class, device.bench.settle(M1, new StoreRequest.Verify(page)));
        assertEverything();
    }

    @Test
    void changesInMemorySurviveDamageToTheirPage() {
        fill();
        device.bench.pass(10);
        int page = firstWithRoom();
        write((long) page * Blocks.PER_PAGE + USED, 1);
        damage(page);

        assertInstanceOf(
                StoreAnswer.Verified.class, device.bench.settle(M1, new StoreRequest.Verify(page)));
        assertEverything();
    }

    @Test
    void theSpaceOfLostBlocksIsFreedWhileClientsWrite() throws IOException {
        fill();
        int page = firstWithRoom();
        damage(page);
        reopen(PAGES);
        assertInstanceOf(
                StoreAnswer.Corrupt.class, device.bench.settle(M1, new StoreRequest.Verify(page)));
        assertTrue(device.state().recount.pending());

        while (device.state().recount.pending()) {
            write(anyBlock(4), 4);
        }
        fill();
        assertEquals((long) model.size() * Blocks.SIZE, device.state().segments.liveBytes());
        reopen(PAGES);
        assertEquals((long) model.size() * Blocks.SIZE, device.state().segments.liveBytes());
    }

    private void damage(int page) {
        disk.flip("log", Objects.requireNonNull(device.map().index().get(page)).at() * 8);
    }

    private int firstWithRoom() {
        return IntStream.range(0, PAGES)
                .filter(page -> device.map().locationsSuffice(page, 1))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aDeviceGetsItsShareOfMemoryThatAnotherHasTaken() throws IOException {
        fill();
        device.bench.close();
        DeviceEnvironment shared = Samples.withLocations("boot-1", 1, 12);
        LocatedDevice first = new LocatedDevice(disk.settled(), shared, LocatedDevice.OPTIONS);
        device = new LocatedDevice(disk, shared, LocatedDevice.OPTIONS);
        first.bench.pass(1);
        assertEquals(12, first.state().cache.locations().size());

        for (int round = 0; round < 3; round++) {
            assertEverything();
            first.bench.pass(1);
        }
        assertEquals(6, device.state().cache.locations().size());
        device.bench.close();
        device = first;
        assertEverything();
        assertEquals(12, first.state().cache.locations().size());
    }
}
