package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the conversion of devices to format 6, and compares that format with its golden files. */
class TagConversionTest {

    private static final MirrorId FILLER = new MirrorId(99);

    static List<GoldenDevice> older() {
        return Stream.of(
                        GoldenDevice.WRITTEN,
                        GoldenDevice.KEPT,
                        List.of(
                                GoldenDevice.SNAPSHOTS,
                                GoldenDevice.COMPRESSED,
                                GoldenDevice.ZERO_RUNS))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the first pages of each mirror and of its snapshots. */
    private static List<String> content(LocatedDevice device, List<StoredMirror> mirrors) {
        List<String> content = new ArrayList<>();
        for (StoredMirror mirror : mirrors) {
            for (long block = 0; block < Math.min(1024, mirror.label().extentBlocks()); block++) {
                content.add(text(device, mirror, new StoreRequest.Read(range(block, 1))));
                for (Cut cut : mirror.cuts()) {
                    content.add(
                            text(device, mirror, new StoreRequest.ReadAsOf(cut, range(block, 1))));
                }
            }
        }
        return content;
    }

    private static String text(LocatedDevice device, StoredMirror mirror, StoreRequest request) {
        StoreAnswer answer = device.settle(mirror.id(), request);
        return request
                + (answer instanceof StoreAnswer.Blocks(Payload blocks)
                        ? ": " + Checksum.ofBlock(blocks.bytes(), 0)
                        : ": " + answer.getClass().getSimpleName());
    }

    @ParameterizedTest
    @MethodSource("older")
    void aDeviceOfEachOlderFormatConvertsWhole(GoldenDevice golden) throws IOException {
        LocatedDevice plain = LocatedDevice.open(golden.disk(), 0);
        List<StoredMirror> mirrors = plain.bench.recovered();
        List<String> before = content(plain, mirrors);

        ForgetfulDisk disk = golden.disk();
        DeviceResize.grow(disk, 4 * Recovery.superblock(disk).capacity()); // most have 8 segments
        LocatedDevice device = LocatedDevice.open(disk, 64);
        device.create(FILLER, 99, 3 * Blocks.PER_PAGE);
        for (int page = 0; page < 3; page++) {
            device.change(
                    FILLER, page + 1, Samples.data((long) page * Blocks.PER_PAGE, payload(1, 1)));
        }
        device.bench.pass(5);
        assertEquals(0, device.untaggedBlocks());
        assertEquals(before, content(device, mirrors));
        device.bench.close();
        assertEquals(before, content(LocatedDevice.open(disk, 64), mirrors));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void aFullDeviceConvertsWhileClientsReadAndTrim(int blocksPerWrite) throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 32 << 20, 256 << 10);
        LocatedDevice device = LocatedDevice.open(disk, 0);
        device.create(M1, 1, 1 << 14);
        int writes = 0;
        while (device.settle(
                        M1,
                        Samples.write(
                                1,
                                writes + 1,
                                Samples.data(
                                        (long) writes * blocksPerWrite,
                                        payload(writes, blocksPerWrite)),
                                writes))
                instanceof StoreAnswer.Done) {
            writes++;
            disk.forget();
        }
        device.bench.close();

        device = LocatedDevice.open(disk, 64);
        assertEquals(0, device.bench.roomBytes());
        for (int second = 1; device.untaggedBlocks() > 0; second++) {
            assertTrue(second < 30, device.untaggedBlocks() + " blocks are left");
            device.bench.tick();
            device.change(M1, writes + second, new Change.Zero(range(16_000, 1), true));
            assertEquals(payload(0, blocksPerWrite), device.read(M1, range(0, blocksPerWrite)));
            device.bench.pass(1);
            disk.forget();
        }
        device.bench.tick();
        assertEquals(0, device.bench.unconvertedBytes());
        for (int i = 0; i < writes; i++) {
            assertEquals(
                    payload(i, blocksPerWrite),
                    device.read(M1, range((long) i * blocksPerWrite, blocksPerWrite)));
        }
    }

    @Test
    void longRecordsAreConvertedAtThePaceThatClientsLeave() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 256 << 20, 4 << 20);
        LocatedDevice device = LocatedDevice.open(disk, 64);
        device.create(M1, 1, 64 * Blocks.PER_PAGE);
        Payload mib = payload(1, Blocks.PER_PAGE);
        for (int page = 0; page < 64; page++) {
            device.change(M1, page + 1, Samples.data((long) page * Blocks.PER_PAGE, mib));
            disk.forget();
        }
        device.bench.pass(1);
        device.done(M1, new StoreRequest.Sync());
        device.bench.pass(1);
        long busy = device.bench.cleanedBytes() >> 20;
        device.bench.pass(1);
        long idle = (device.bench.cleanedBytes() >> 20) - busy;
        assertEquals((64 - busy) << 20, device.bench.unconvertedBytes());
        assertTrue(
                busy >= 4 && busy <= 8 && idle >= 16 && idle <= 32, busy + " and " + idle + " MiB");
    }

    @Test
    void theConversionEndsWhileClientsKeepTheCleanerBusy() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 64 << 20, 512 << 10);
        LocatedDevice device = LocatedDevice.open(disk, 0);
        int chunks = 40 * 16;
        device.create(M1, 1, 16L * chunks);
        Payload chunk = payload(1, 16);
        long seq = 0;
        while (seq < chunks) {
            device.done(M1, Samples.write(1, seq + 1, Samples.data(16 * seq, chunk), seq));
            disk.forget();
            seq++;
        }
        device.bench.close();

        device = LocatedDevice.open(disk, 64);
        Random random = new Random(1);
        for (int second = 0; device.untaggedBlocks() > 0; second++) {
            assertTrue(second < 8, device.untaggedBlocks() + " blocks are left");
            for (int i = 0; i < chunks; i++, seq++) {
                long first = 16L * random.nextInt(chunks / 2, chunks);
                device.done(M1, Samples.write(1, seq + 1, Samples.data(first, chunk), seq));
                disk.forget();
            }
            device.bench.tick();
        }
    }

    /** Has tags in moved blocks, in a write and in a copy, before the root and after it. */
    private static ForgetfulDisk written() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 1 << 20, 32 << 10);
        LocatedDevice device =
                new LocatedDevice(
                        disk, Samples.withLocations("boot-1", 1, 4), LocatedDevice.OPTIONS);
        device.create(M1, 1, 4 * Blocks.PER_PAGE);
        for (int page = 0; page < 3; page++) {
            device.change(
                    M1, page + 1, Samples.data((long) page * Blocks.PER_PAGE, payload(page, 2)));
        }
        device.bench.pass(3);
        device.change(M1, 4, Samples.data(1, payload(4, 2)));
        device.done(M1, Samples.copy(3, 2));
        device.bench.close();
        return disk;
    }

    @Test
    void writesTheGoldenFiles() throws IOException {
        ForgetfulDisk disk = written();
        for (String file : GoldenDevice.FILES) {
            assertArrayEquals(GoldenDevice.TAGS.file(file), disk.content(file), file);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void readsTheGoldenFiles(int locationPages) throws IOException {
        LocatedDevice device = LocatedDevice.open(GoldenDevice.TAGS.disk(), locationPages);
        device.bench.pass(1);
        assertEquals(0, device.untaggedBlocks());
        assertEquals(payload(0, 2).slice(0, 1), device.read(M1, range(0, 1)));
        assertEquals(payload(4, 2), device.read(M1, range(1, 2)));
        assertEquals(payload(1, 2), device.read(M1, range(Blocks.PER_PAGE, 2)));
        assertEquals(payload(2, 2), device.read(M1, range(2 * Blocks.PER_PAGE, 2)));
        assertEquals(-1, device.read(M1, range(3 * Blocks.PER_PAGE, 2)).firstCorrupt());
    }

    @Test
    void earlierReleasesRefuseIt() throws IOException {
        GoldenDevice.TAGS.assertRefusedBy(DeviceTable.ZERO_RUNS);
    }

    /**
     * Regenerates the golden files in the given directory. Use this only for a new format version.
     */
    public static void main(String[] args) throws IOException {
        GoldenDevice.TAGS.write(Path.of(args[0]), written());
    }
}
