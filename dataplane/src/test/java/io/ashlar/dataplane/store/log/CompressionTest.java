package io.ashlar.dataplane.store.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.metadata.model.MirrorReservation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a device whose volumes ask for compression, against a copy of the blocks' checksums. */
class CompressionTest {

    private static final int MIB = 1 << 20;
    private static final int PAGE = Blocks.PER_PAGE;
    private static final int PAGES = 512;
    private static final int IDLE = 12;
    private static final LogOptions OPTIONS =
            new LogOptions(MIB, 4 * MIB, 8 * MIB, 0, 1024, 1, true);

    private final int[] expected = new int[PAGES * PAGE];
    private ForgetfulDisk disk = new ForgetfulDisk();
    private BenchDevice device;
    private long seq;

    CompressionTest() throws IOException {
        device = formatted(disk, 64);
        Arrays.fill(expected, Checksum.ZERO_BLOCK);
    }

    private static BenchDevice formatted(ForgetfulDisk disk, int mebibytes) throws IOException {
        Samples.format(disk, (long) mebibytes * MIB, mebibytes / 32 * MIB);
        BenchDevice device = open(disk).compressing();
        device.create(Samples.M1, 1, (long) PAGES * PAGE);
        return device;
    }

    private static BenchDevice open(ForgetfulDisk disk) throws IOException {
        return new BenchDevice(disk, CrashCheck.environment("boot-1", 1), OPTIONS);
    }

    private void change(Change change) {
        device.change(Samples.M1, seq + 1, change);
        seq++;
        disk.forget();
    }

    private void write(int first, Payload payload) {
        change(Samples.data(first, payload));
        System.arraycopy(payload.checksums(), 0, expected, first, payload.blocks());
    }

    private void assertContent(int pages) {
        for (int first = 0; first < pages * PAGE; first += PAGE) {
            byte[] bytes = device.read(Samples.M1, Samples.range(first, PAGE)).bytes();
            assertArrayEquals(
                    Arrays.copyOfRange(expected, first, first + PAGE),
                    Payload.of(bytes).checksums());
        }
        assertEquals(Optional.empty(), CrashCheck.compression(device.device()));
    }

    private long liveBytes() {
        return device.device().segments.liveBytes();
    }

    private MapPage firstPage() {
        return device.device().mirrors.firstEntry().getValue().map.page(0);
    }

    /** Writes pages until the device is 90 % full of compressed data, and returns their number. */
    private int fill(IntFunction<Payload> data) {
        int pages = 0;
        for (; device.roomBytes() > liveBytes() / 9; pages++) {
            write(pages * PAGE, data.apply(pages));
            device.pass(1);
        }
        return pages;
    }

    @Test
    void scatteredBlocksAreRewrittenOnceInVolumeOrder() throws IOException {
        Payload data = Samples.compressible(1, PAGE);
        for (int i = PAGE - 1; i >= 0; i--) {
            write(i, data.slice(i, 1));
        }
        write(PAGE, Samples.payload(2, PAGE));
        assertEquals(DeviceTable.VERSION, device.device().version);
        device.pass(IDLE);
        for (int i = 1; i < PAGE; i++) {
            assertTrue(firstPage().at(i) > firstPage().at(i - 1));
        }
        assertEquals(1.55, (double) liveBytes() / MIB, 0.05);
        assertEquals(Map.of(Samples.M1, liveBytes()), device.mirrorSizes());
        device.close();

        device = open(disk).compressing();
        int operations = disk.operations();
        device.pass(IDLE);
        assertEquals(operations, disk.operations());
        assertContent(2);
    }

    @Test
    void existingDataAndSnapshotsAreCompressedWhenTheVolumeAsks() throws IOException {
        device.close();
        device = open(disk);
        write(0, Samples.compressible(1, PAGE));
        change(new Change.Snapshot(new SnapshotId(1)));
        Cut cut = new Cut(new SnapshotId(1), new Position(1, seq));
        for (int page = 0; page < 19; page++) {
            write(page * PAGE, Samples.compressible(2L + page, PAGE));
            device.pass(1);
        }
        assertEquals(20L * MIB, liveBytes());
        device.close();

        device = open(disk).compressing();
        device.pass(2 * IDLE);
        assertEquals(11, (double) liveBytes() / MIB, 0.3);
        assertEquals(
                Samples.compressible(1, PAGE),
                device.readAsOf(Samples.M1, cut, Samples.range(0, PAGE)));
        assertContent(19);
    }

    @Test
    void aWriteDuringCompressionWins() {
        write(0, Samples.compressible(1, PAGE));
        device.tick();
        device.flush();
        assertEquals(0, firstPage().encodedBytes(7));
        write(7, Samples.payload(2, 1));
        device.pass(1);
        assertEquals(0, firstPage().encodedBytes(7));
        assertNotEquals(0, firstPage().encodedBytes(8));
        assertContent(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedBlockIsReportedAloneAndCanBeRepaired(boolean compressedFirst) {
        Payload data = Payload.of("compress".repeat(MIB / 8).getBytes(UTF_8));
        write(0, data);
        device.pass(compressedFirst ? 1 : 0);
        disk.flip("log", (firstPage().at(9) + 20) * 8);
        device.pass(1);
        assertArrayEquals(
                new long[] {9}, device.readDamaged(Samples.M1, Samples.range(0, PAGE)).bad());
        assertInstanceOf(
                StoreAnswer.Corrupt.class, device.settle(Samples.M1, new StoreRequest.Verify(0)));
        device.append(Samples.M1, new JournalRecord.Repair(9, 1, data.slice(9, 1)));
        assertContent(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullDeviceSurvivesOverwritesThatDoNotCompress(boolean tiny) {
        Payload text = Payload.of("compress".repeat(MIB / 8).getBytes(UTF_8));
        int pages = fill(page -> tiny ? text : Samples.compressible(page, PAGE));
        assertTrue(pages > 64, pages + " MiB");
        Random random = new Random(1);
        for (int i = 0; device.roomBytes() > 0; i++) {
            write(random.nextInt(pages * PAGE - 4), Samples.payload(i, 4));
            if (i % 50 == 0) {
                device.tick();
            }
        }
        assertContent(pages);
        for (int page = pages / 2; page < pages; page++) {
            change(new Change.Zero(Samples.range((long) page * PAGE, PAGE), true));
        }
        assertTrue(device.roomBytes() > 15 * MIB);
        for (int i = 0; i < 12; i++) {
            write(i * PAGE, Samples.payload(i, PAGE));
        }
        assertContent(pages / 2);
    }

    @Test
    void cleaningKeepsUpWithOverwritesOfAFullDevice() {
        int pages = fill(page -> Samples.compressible(page, PAGE));
        Random random = new Random(1);
        for (int i = 0; i < 3000; i++) {
            write(random.nextInt(pages * PAGE - 8), Samples.compressible(i, 8));
            if (i % 20 == 0) {
                device.tick();
            }
        }
        assertTrue(device.cleanedBytes() > 64 * MIB);
        assertContent(pages);
    }

    @Test
    void aMirrorIsRebuiltInItsCompressedSizeHoweverFastItArrives() throws IOException {
        int pages = fill(page -> Samples.compressible(page, PAGE)) - 2;
        ForgetfulDisk other = new ForgetfulDisk();
        BenchDevice target = formatted(other, 64);
        BlockSet stale = TestValues.blocks(Samples.range(0, pages * PAGE));
        target.append(
                Samples.M1, new JournalRecord.ResyncStart(new Position(1, seq), stale, List.of()));
        List<List<StoreAnswer>> answers = new ArrayList<>();
        for (int page = 0; page < pages; page++) {
            PageImage image = device.image(Samples.M1, page, stale.mask(page));
            answers.add(
                    target.ask(
                            Samples.M1,
                            new StoreRequest.Append(new JournalRecord.CopyPage(image))));
        }
        target.pass(1);
        assertEquals(Set.of(List.of(new StoreAnswer.Done())), Set.copyOf(answers));
        device = target;
        assertContent(pages);
    }

    @ParameterizedTest
    @ValueSource(ints = {64, PAGE})
    void aCopyBesideAClientWaitsForCompression(int blocksPerCopy) throws IOException {
        int pages = fill(page -> Samples.compressible(page, PAGE)) - 4;
        BenchDevice target = formatted(new ForgetfulDisk(), 64);
        target.create(Samples.M2, 2, (long) PAGES * PAGE);
        BlockSet stale = TestValues.blocks(Samples.range(0, pages * PAGE));
        target.append(
                Samples.M2, new JournalRecord.ResyncStart(new Position(1, seq), stale, List.of()));
        for (int first = 0, writes = 0; first < pages * PAGE; first += blocksPerCopy) {
            target.change(Samples.M1, ++writes, Samples.data(0, Samples.payload(1, 1)));
            BlockSet part = TestValues.blocks(Samples.range(first, blocksPerCopy));
            PageImage image = device.image(Samples.M1, first / PAGE, part.mask(first / PAGE));
            target.append(Samples.M2, new JournalRecord.CopyPage(image));
            assertTrue(target.roomBytes() > 4 * MIB, "block " + first);
        }
    }

    @Test
    void shortLongAndOfflineReadsDecompress(@TempDir Path directory) {
        DeviceFormat.format(directory, Samples.DEVICE, Samples.CLUSTER, new ByteSize(64L * MIB));
        Payload data = Samples.compressible(1, PAGE);
        try (LogStore store = LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT)) {
            store.compress(_ -> true);
            BlockingClient client = new BlockingClient(store);
            client.create(Samples.M1, 1, PAGE);
            client.done(Samples.M1, Samples.write(1, 1, 0, data));
            long room = store.roomBytes();
            assertTimeoutPreemptively(
                    Duration.ofMinutes(1),
                    () -> {
                        while (store.roomBytes() == room) {
                            assertEquals(data, client.read(Samples.M1, Samples.range(0, PAGE)));
                        }
                    });
            for (int count : new int[] {1, 16, 100}) {
                for (int first = 0; first + count <= PAGE; first += 7) {
                    assertEquals(
                            data.slice(first, count),
                            client.read(Samples.M1, Samples.range(first, count)));
                }
            }
        }
        try (DeviceInspector offline = DeviceInspector.open(directory)) {
            assertEquals(List.of(), offline.verify());
            assertEquals(Set.of(Samples.label(1, PAGE).volume()), offline.compressedVolumes());
        }
    }

    @Test
    void theMeasuredSizeIsWhatTheDeviceCounts() {
        List<Payload> pages =
                List.of(
                        Samples.compressible(1, PAGE),
                        Samples.payload(2, PAGE),
                        Payload.of("compress".repeat(MIB / 8).getBytes(UTF_8)));
        long measured = 0;
        for (int page = 0; page < pages.size(); page++) {
            write(page * PAGE, pages.get(page));
            for (int i = 0; i < PAGE; i++) {
                measured += StoredSize.of(pages.get(page).slice(i, 1).bytes());
            }
        }
        device.pass(IDLE);
        assertEquals(measured, liveBytes());
    }

    /** On the larger device, the cleaner often moves the page that is being compressed. */
    @ParameterizedTest
    @CsvSource({"64, 1", "64, 64", "64, 256", "128, 256"})
    void textAfterRandomDataWaitsForCompression(int mebibytes, int blocksPerWrite)
            throws IOException {
        disk = new ForgetfulDisk();
        device = formatted(disk, mebibytes);
        int usable = (int) (device.roomBytes() / MIB);
        for (int page = 0; page < usable * 11 / 10; page++) {
            Payload data =
                    page < usable / 2
                            ? Samples.payload(page, PAGE)
                            : Samples.compressible(page, PAGE);
            for (int first = 0; first < PAGE; first += blocksPerWrite) {
                write(page * PAGE + first, data.slice(first, blocksPerWrite));
            }
            assertTrue(device.roomBytes() > (long) usable * MIB / 16, "page " + page);
        }
    }

    @Test
    void whatCompressionSavesStaysReservedForTheRewrite() {
        device.admission()
                .reserve(
                        List.of(
                                new MirrorReservation(
                                        Samples.DEVICE, Samples.M1, 20 * MIB, 20 * MIB)));
        long others = device.admission().roomBytes(Samples.M2);
        for (int page = 0; page < 20; page++) {
            write(page * PAGE, Samples.compressible(page, PAGE));
        }
        device.pass(IDLE);
        assertEquals((double) others, (double) device.admission().roomBytes(Samples.M2), 2.0 * MIB);
    }

    @Test
    void plainDataDoesNotTakeTheSpaceOfAnotherReservation() {
        long reserved = device.roomBytes() - 20 * MIB;
        device.admission()
                .reserve(
                        List.of(
                                new MirrorReservation(
                                        Samples.DEVICE, Samples.M2, reserved, reserved)));
        for (int page = 0; page < 24; page++) {
            assertTrue(device.admission().roomBytes(Samples.M1) > MIB, "page " + page);
            write(page * PAGE, Samples.compressible(page, PAGE));
        }
    }

    @Test
    void aThrottledWriteDelaysOnlyItsMirror() {
        int pages = fill(page -> Samples.compressible(page, PAGE));
        device.holdBackgroundTasks();
        write(pages * PAGE, Samples.compressible(0, PAGE));
        List<StoreAnswer> held =
                device.ask(Samples.M1, Samples.write(1, seq + 1, 0, Samples.payload(1, 1)));
        device.create(Samples.M2, 2, 1);
        assertEquals(List.of(), held);
    }

    @Test
    void aReturningMirrorReplacesItsBlocksOnAFullDevice() {
        int pages = fill(page -> Samples.compressible(page, PAGE));
        for (int block = pages * PAGE; device.roomBytes() > 0; block += 8) {
            write(block, Samples.payload(block, 8));
        }
        BlockSet stale = TestValues.blocks(Samples.range(0, 10 * PAGE));
        device.append(
                Samples.M1, new JournalRecord.ResyncStart(new Position(1, seq), stale, List.of()));
        for (int page = 0; page < 10; page++) {
            PageImage image = device.image(Samples.M1, page, stale.mask(page));
            device.append(Samples.M1, new JournalRecord.CopyPage(image));
        }
        assertContent(pages);
    }
}
