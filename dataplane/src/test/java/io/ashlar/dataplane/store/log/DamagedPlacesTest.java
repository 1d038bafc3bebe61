package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.state.MapIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Flips a bit in each kind of location, and checks how the device reports it and that no read
 * returns wrong data. The server's tests cover the repair by a cluster.
 */
class DamagedPlacesTest {

    private static final int SEGMENT = 256 << 10;
    private static final int BLOCKS = 120;
    private static final int CHANGES = 190;

    private final ForgetfulDisk disk = new ForgetfulDisk();

    /** Creates a cleanly closed device with records before and after a checkpoint. */
    @BeforeEach
    void fill() throws IOException {
        Samples.format(disk, 16L * SEGMENT, SEGMENT);
        BenchDevice device = open();
        device.create(Samples.M1, 5, 600);
        for (int seq = 1; seq <= CHANGES; seq++) {
            device.settle(Samples.M1, change(seq));
            device.sync();
        }
        device.close();
    }

    private BenchDevice open() throws IOException {
        return new BenchDevice(disk, CrashCheck.environment("boot-1", 9));
    }

    private static int blockOf(int seq) {
        return seq * 7 % BLOCKS;
    }

    private static StoreRequest change(int seq) {
        Change change = Samples.data(blockOf(seq), Samples.payload(seq, 1));
        return Samples.write(1, seq, change, seq - 5);
    }

    /** Returns a block's expected content after change {@code last}. */
    private static Payload contentAfter(long last, int block) {
        Payload content = Payload.zeros(1);
        for (int seq = 1; seq <= last; seq++) {
            content = blockOf(seq) == block ? Samples.payload(seq, 1) : content;
        }
        return content;
    }

    /**
     * Checks all blocks as of change {@code last}. Those in {@code bad} must be reported as
     * damaged.
     */
    private static void assertContent(BenchDevice device, long last, long... bad) {
        for (int block = 0; block < BLOCKS; block++) {
            StoreRequest read = new StoreRequest.Read(Samples.range(block, 1));
            int wanted = block;
            switch (device.settle(Samples.M1, read)) {
                case StoreAnswer.Blocks(Payload payload) -> {
                    assertEquals(contentAfter(last, block), payload, "block " + block);
                    assertTrue(Arrays.stream(bad).noneMatch(b -> b == wanted), "block " + block);
                }
                case StoreAnswer.Corrupt _ ->
                        assertTrue(Arrays.stream(bad).anyMatch(b -> b == wanted), "block " + block);
                case StoreAnswer other -> throw new AssertionError(other);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"BOTH_SUPERBLOCKS,device", "BOTH_TABLES,table", "BOTH_ROOTS,map"})
    void aDeviceWithoutAWholeCopyOfASmallFileIsRefused(Damage damage, String file)
            throws IOException {
        damage.to(disk);
        int before = disk.operations();
        StorageException refusal = assertThrows(StorageException.class, this::open);
        assertEquals(ErrorCode.CORRUPT, refusal.code());
        assertEquals(
                "device memory: neither "
                        + file
                        + "-a nor "
                        + file
                        + "-b is intact (bad checksum, cut short, unreadable, or wrong file"
                        + " type); if this is an Ashlar device, save its data with 'ashlar"
                        + " device export' if that still works, then format a new device"
                        + " and let the cluster rebuild its mirrors",
                refusal.getMessage());
        assertEquals(before, disk.operations(), "something was changed");
    }

    @ParameterizedTest
    @CsvSource({"ONE_SUPERBLOCK,device", "ONE_TABLE,table", "ONE_ROOT,map"})
    void oneOfTwoCopiesIsRepairedFromTheOther(Damage damage, String file) throws IOException {
        damage.to(disk);
        assertFalse(Arrays.equals(disk.content(file + "-a"), disk.content(file + "-b")));
        BenchDevice device = open();
        assertArrayEquals(disk.content(file + "-a"), disk.content(file + "-b"));
        assertFalse(device.recovered().getFirst().standing().suspect());
        assertContent(device, CHANGES);
    }

    /** Damage to a synced record ends the log there, and makes the mirrors suspect. */
    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"SEGMENT_HEADER", "RECORD_HEADER", "RECORD_BODY"})
    void aLogThatEndsTooEarlyMakesItsMirrorsSuspect(Damage damage) throws IOException {
        damage.to(disk);
        BenchDevice device = open();
        StoredMirror mirror = device.recovered().getFirst();
        assertTrue(mirror.standing().suspect());
        int last = (int) mirror.last().seq();
        assertTrue(last < CHANGES);
        assertContent(device, last);
        // New writes must survive a crash: recovery must not stop at the old damage again.
        device.done(Samples.M1, change(last + 1));
        device.done(Samples.M1, new StoreRequest.Sync());
        BenchDevice again = open();
        assertEquals(last + 1, again.recovered().getFirst().last().seq());
        assertContent(again, last + 1);
    }

    /** These bytes are unused or redundant. */
    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {
                "SYNCED_MARK",
                "OLD_SEGMENT_HEADER",
                "OLD_RECORD_HEADER",
                "PADDING",
                "MAP_INDEX"
            })
    void damageToUnusedBytesIsHarmless(Damage damage) throws IOException {
        damage.to(disk);
        BenchDevice device = open();
        assertFalse(device.recovered().getFirst().standing().suspect());
        assertContent(device, CHANGES);
        // The damage stays harmless after the segments are cleaned and reused.
        int last = 4 * CHANGES;
        for (int seq = CHANGES + 1; seq <= last; seq++) {
            device.done(Samples.M1, change(seq));
        }
        device.close();
        assertContent(open(), last);
    }

    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"PAYLOAD", "OLD_PAYLOAD"})
    void aBadBlockIsReportedUntilItIsRepaired(Damage damage) throws IOException {
        damage.to(disk);
        BenchDevice device = open();
        StoreAnswer.Corrupt found = readAll(device);
        assertEquals(1, found.bad().length);
        assertContent(device, CHANGES, found.bad());
        assertFalse(device.recovered().getFirst().standing().suspect());
        repair(device, found);
        assertContent(device, CHANGES);
    }

    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"MAP_PAGE", "MAP_CHANGES"})
    void aBadPageOfAMapLosesItsBlocksUntilTheyAreRepaired(Damage damage) throws IOException {
        damage.to(disk);
        BenchDevice device = open();
        StoreAnswer.Corrupt found = readAll(device);
        // Blocks that changed after the checkpoint are not lost.
        assertTrue(found.bad().length > BLOCKS / 4, found.bad().length + " are lost");
        assertContent(device, CHANGES, found.bad());
        repair(device, found);
        assertContent(device, CHANGES);
    }

    @Test
    void aDamagedMapPageKeepsItsDeltaAndIsReportedWithoutARead() throws IOException {
        ForgetfulDisk both = disk.settled();
        long deltaAt = Damage.MAP_CHANGES.at(disk);
        both.flip("log", Damage.MAP_PAGE.at(disk) * 8);
        both.flip("log", deltaAt * 8);
        BenchDevice withoutDelta = new BenchDevice(both, CrashCheck.environment("boot-1", 9));
        Damage.MAP_PAGE.to(disk);
        BenchDevice device = open();

        List<Integer> reported = new ArrayList<>();
        device.device().damage.set((_, page) -> reported.add(page));
        assertEquals(List.of(0), reported);
        assertTrue(readAll(device).bad().length < readAll(withoutDelta).bad().length);
    }

    private static StoreAnswer.Corrupt readAll(BenchDevice device) {
        return device.readDamaged(Samples.M1, Samples.range(0, BLOCKS));
    }

    private static void repair(BenchDevice device, StoreAnswer.Corrupt found) {
        for (int i = 0; i < found.bad().length; i++) {
            long block = found.bad()[i];
            Payload good = contentAfter(CHANGES, (int) block);
            JournalRecord record = new JournalRecord.Repair(block, found.seqs()[i], good);
            device.append(Samples.M1, record);
        }
    }

    /** Damages an open device, so that only the tail read sees the bad bytes. */
    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"RECORD_HEADER", "RECORD_BODY", "PAYLOAD"})
    void aDamagedChangeOfTheTailIsNotHandedOn(Damage damage) throws IOException {
        BenchDevice device = open();
        damage.to(disk);
        StoreAnswer answer =
                device.settle(
                        Samples.M1,
                        new StoreRequest.ReadTail(CHANGES - 3, CHANGES, Blocks.SIZE << 6));
        StoreAnswer.Failed failed = assertInstanceOf(StoreAnswer.Failed.class, answer);
        assertEquals(ErrorCode.CORRUPT, failed.code());
        assertEquals("change " + CHANGES + " of mirror 1 is damaged", failed.message());
    }

    /** Makes a log offset unreadable while {@code still} is true. */
    private FaultyFiles.Fault unreadable(long place, BooleanSupplier still) {
        return new FaultyFiles.Fault() {
            @Override
            public int read(String name, DeviceFile file, ByteBuffer target, long at)
                    throws IOException {
                boolean hit = at <= place && place < at + target.remaining();
                if (hit && name.equals(LogFile.NAME) && still.getAsBoolean()) {
                    throw new IOException("Input/output error");
                }
                return file.read(target, at);
            }
        };
    }

    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"PAYLOAD", "OLD_PAYLOAD"})
    void aBlockThatTheDiskCannotReadIsABadBlock(Damage damage) throws IOException {
        AtomicBoolean broken = new AtomicBoolean(true);
        FaultyFiles files = new FaultyFiles(disk, unreadable(damage.at(disk), broken::get));
        BenchDevice device = new BenchDevice(files, CrashCheck.environment("boot-1", 9));
        StoreAnswer.Corrupt found = readAll(device);
        assertEquals(1, found.bad().length);
        assertContent(device, CHANGES, found.bad());
        assertFalse(device.recovered().getFirst().standing().suspect());
        // The cleaner leaves the block in place, because a later read may succeed.
        for (int seq = CHANGES + 1; seq <= 4 * CHANGES; seq++) {
            Payload payload = Samples.payload(seq, 1);
            Change change = new Change.Data(Samples.range(200 + seq % 100, 1), payload);
            StoreRequest append = Samples.write(1, seq, change, seq - 5);
            device.done(Samples.M1, append);
        }
        assertContent(device, CHANGES, found.bad());
        broken.set(false);
        assertContent(device, CHANGES);
    }

    /** P10: the scrub finds damage on the disk even if the page cache has the correct data. */
    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"PAYLOAD", "OLD_PAYLOAD"})
    void verifyingBypassesThePageCache(Damage damage) throws IOException {
        BenchDevice device = open();
        assertInstanceOf(StoreAnswer.Verified.class, verify(device));
        disk.rotUnderCache("log", damage.at(disk) * 8);
        assertContent(device, CHANGES);
        StoreAnswer.Corrupt found = assertInstanceOf(StoreAnswer.Corrupt.class, verify(device));
        assertEquals(1, found.bad().length);
        repair(device, found);
        assertEquals(new StoreAnswer.Verified((long) BLOCKS << Blocks.SHIFT), verify(device));
    }

    /** The intact map page is still in memory. */
    @ParameterizedTest
    @EnumSource(
            value = Damage.class,
            names = {"MAP_PAGE", "MAP_CHANGES", "MAP_INDEX"})
    void aMapPageThatIsDamagedOnDiskIsRewritten(Damage damage) throws IOException {
        BenchDevice device = open();
        Object before = stored(device, damage);
        disk.rotUnderCache("log", damage.at(disk) * 8);
        assertInstanceOf(StoreAnswer.Verified.class, verify(device));
        for (int seq = CHANGES + 1; seq <= CHANGES + 60; seq++) {
            Payload payload = Samples.payload(seq, 1);
            Change elsewhere = new Change.Data(Samples.range(512 + seq % 80, 1), payload);
            device.done(Samples.M1, Samples.write(1, seq, elsewhere, seq - 5));
        }
        assertNotEquals(before, stored(device, damage));
        device.close();
        assertContent(open(), CHANGES);
    }

    /** Returns the stored location of the map page or index part. */
    private static Object stored(BenchDevice device, Damage damage) {
        MapIndex index =
                Objects.requireNonNull(device.device().mirrors.get(Samples.M1)).map.index();
        return Objects.requireNonNull(damage == Damage.MAP_INDEX ? index.part(0) : index.get(0));
    }

    private static StoreAnswer verify(BenchDevice device) {
        return device.settle(Samples.M1, new StoreRequest.Verify(0));
    }
}
