package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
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
import io.ashlar.dataplane.store.log.state.SpaceCensus;
import io.ashlar.metadata.model.MirrorSpace;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
    private final Map<Cut, Map<Long, Payload>> snapshots = new LinkedHashMap<>();
    private final ForgetfulDisk disk = new ForgetfulDisk();
    private Random random = new Random(1);
    private LocatedDevice device;
    private long seq;
    private boolean finalized;

    @BeforeEach
    void format() throws IOException {
        Samples.format(disk, 16 << 20, 128 << 10);
        device = LocatedDevice.open(disk, PAGES);
        device.create(M1, 1, (long) PAGES * Blocks.PER_PAGE);
    }

    private void reopen(int locationPages) throws IOException {
        device.bench.close();
        open(locationPages);
    }

    private void open(int locationPages) throws IOException {
        device = LocatedDevice.open(disk, locationPages);
        if (finalized) {
            device.bench.finalized();
        }
    }

    private List<MirrorSpace.Span> space() {
        MirrorSpace space;
        do {
            space = SpaceCensus.step(device.state()).getFirst();
        } while (!space.counted());
        return space.spans();
    }

    /** Returns with only the locations of most pages in memory, and with their deltas empty. */
    private void fillInNewestFormat() throws IOException {
        finalized = true;
        reopen(PAGES);
        fill();
        device.bench.pass(10);
        for (int page = 0; page < PAGES; page++) {
            device.map().markForRewrite(page);
        }
        device.bench.pass(1);
        assertEquals(DeviceTable.REFERENCES, device.state().version);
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

    private void deleteSnapshots(Predicate<Cut> deleted) {
        snapshots.keySet().removeIf(deleted);
        Set<SnapshotId> kept =
                snapshots.keySet().stream().map(Cut::snapshot).collect(Collectors.toSet());
        device.done(M1, new StoreRequest.KeepSnapshots(kept, KnownIds.below(seq + 1)));
    }

    @ParameterizedTest
    @CsvSource({
        "1,24,false,false",
        "2,24,true,false",
        "3,9,false,false",
        "4,9,true,false",
        "5,24,false,true",
        "6,24,true,true",
        "7,9,false,true"
    })
    void agreesWithTheModel(long seed, int locationPages, boolean compressing, boolean newestFormat)
            throws IOException {
        finalized = newestFormat;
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
            } else if (choice < 624 && snapshots.size() < 2) {
                snapshot();
            } else if (choice < 628) {
                deleteSnapshots(_ -> random.nextBoolean());
            } else if (choice < 630) {
                List<MirrorSpace.Span> followed = space();
                reopen(locationPages);
                assertEquals(space(), followed);
            } else if (choice < 632) {
                open(locationPages); // the process was killed
            } else if (choice < 640) {
                (compressing ? device.bench.compressing() : device.bench).pass(1);
            } else {
                assertRead(first, count);
            }
        }
        assertEquals(compressing, device.state().segments.savedBytes() > 0);
        assertEverything();
        deleteSnapshots(_ -> true);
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
    void writesUnderASnapshotNeedNoMapPageUntilTheJournalIsFull() throws IOException {
        fillInNewestFormat();
        snapshot();
        long misses = device.misses();
        for (int block = 0; block < 12; block++) {
            for (long page = 0; page < PAGES; page++) {
                if (device.map().locations((int) page) != null) {
                    write(page * Blocks.PER_PAGE + block, 1);
                    write(page * Blocks.PER_PAGE + block, 1);
                }
            }
        }
        assertTrue(seq > 12 * PAGES);
        assertEquals(misses, device.misses());
        assertEverything();
    }

    @Test
    void writesAndCleaningRarelyNeedAMapPageUnderASnapshotEither() throws IOException {
        fillInNewestFormat();
        snapshot();
        long misses = device.misses();
        IntStream.range(0, 4000).forEach(_ -> write(anyBlock(1), 1));
        long moved = device.bench.cleanedBytes() / Blocks.SIZE;
        double perChange = (device.misses() - misses) / (4000.0 + moved);
        assertTrue(moved > 0 && perChange < 0.3, perChange + " misses, " + moved + " moved");
        assertEverything();
    }

    /** A page's numbers for the intervals between snapshots become invalid after 255 snapshots. */
    @Test
    void oldVersionsAreKeptAfterHundredsOfSnapshots() throws IOException {
        fillInNewestFormat();
        snapshot();
        Cut first = snapshots.keySet().iterator().next();
        for (int i = 0; i < 600; i++) {
            snapshot();
            long newest = seq;
            deleteSnapshots(cut -> !cut.equals(first) && cut.at().seq() < newest);
            if (i % 10 == 0) {
                long block = anyBlock(1);
                write(block, 1);
                assertRead(block, 1);
            }
        }
        assertEverything();
        List<MirrorSpace.Span> followed = space();
        reopen(PAGES);
        assertEquals(space(), followed);
    }

    @Test
    void aMergeLeavesTheSpaceThatIsReservedForTrimmingOtherPages() throws IOException {
        fillInNewestFormat();
        snapshot();
        long first = (long) firstWithRoom() * Blocks.PER_PAGE;
        write(first, 1);
        snapshot();
        device.change(M1, ++seq, new Change.Zero(range(first, USED), true));
        LongStream.range(first, first + USED).forEach(model::remove);
        device.bench.pass(1);

        assertEquals(1, Objects.requireNonNull(device.state().mirrors.get(M1)).versions.cost());
        assertEverything();
    }

    @Test
    void damageToAPageCostsASnapshotOnlyTheBlocksThatReferToIt() throws IOException {
        fillInNewestFormat();
        snapshot();
        int page = firstWithRoom();
        long first = (long) page * Blocks.PER_PAGE;
        write(first, 1);
        damage(page);

        Cut cut = snapshots.keySet().iterator().next();
        snapshot();
        Cut later = List.copyOf(snapshots.keySet()).getLast();
        Map<Long, Payload> then = Map.copyOf(model);
        write(first, 1);
        assertContent(then, first, device.readAsOf(M1, later, range(first, 1)));
        StoreAnswer answer =
                device.bench.settle(M1, new StoreRequest.ReadAsOf(cut, range(first, USED)));
        assertArrayEquals(
                new long[] {first}, assertInstanceOf(StoreAnswer.Corrupt.class, answer).bad());
        assertRead(first + 1, USED);
        assertContent(model, first, device.read(M1, range(first, 1)));
    }

    @Test
    void aDeviceKeepsTheFormatOfThePreviousReleaseUntilTheUpgradeIsFinalized() {
        fill();
        device.bench.pass(10);
        snapshot();
        fill();
        device.bench.pass(10);
        assertEquals(DeviceTable.TAGS, device.state().version);

        device.bench.finalized().pass(2);
        assertEquals(DeviceTable.REFERENCES, device.state().version);
        snapshot();
        IntStream.range(0, 600).forEach(_ -> write(anyBlock(1), 1));
        assertEverything();
        assertEquals(0, UnneededVersions.on(device.bench));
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
