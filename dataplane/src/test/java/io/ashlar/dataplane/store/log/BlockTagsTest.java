package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.format.BlockTag;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks guarantee P10 for blocks of which only the location is in memory. Each fault leaves an
 * intact block and an intact tag at that location, but not those that were written last.
 */
class BlockTagsTest {

    private static final int PAGES = 8;
    private static final long BLOCK = 3;
    private static final int STORED = Blocks.SIZE + BlockTag.BYTES;

    /** A fault of the disk, and the part of a tag's binding that reveals it. */
    enum Fault {
        /** The place keeps the same block from the previous use of its segment. */
        LOST_WRITE,
        /** An older version of the block lands here, instead of elsewhere in the segment. */
        STALE_WRITE,
        /** Another block lands here. */
        MISDIRECTED_WRITE
    }

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private LocatedDevice device;
    private long seq;

    @BeforeEach
    void open() throws IOException {
        Samples.format(disk, 8 << 20, 256 << 10);
        device = LocatedDevice.open(disk, PAGES);
        device.create(M1, 1, (long) PAGES * Blocks.PER_PAGE);
        writeOtherPages();
        device.bench.pass(5);
        assertEquals(DeviceTable.TAGS, device.state().version);
    }

    private void writeOtherPages() {
        for (long page = 1; page < PAGES; page++) {
            write(page * Blocks.PER_PAGE);
        }
    }

    /** Writes new content, and returns its offset. */
    private long write(long block) {
        seq++;
        device.change(M1, seq, Samples.data(block, payload(seq, 1)));
        return device.map().pageOf(block).at(BlockMap.indexOf(block));
    }

    private void leaveOnlyTheLocations() {
        for (int i = 0; device.map().locations(0) == null; i++) {
            assertTrue(i < 10);
            writeOtherPages();
            device.bench.pass(1);
        }
    }

    private ByteBuffer stored(long at, int length) {
        return ByteBuffer.wrap(Arrays.copyOfRange(disk.content("log"), (int) at, (int) at + length))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private void overwrite(long at, ByteBuffer bytes) throws IOException {
        disk.open("log").orElseThrow().write(bytes, at);
    }

    /**
     * Returns what a read answers after a fault.
     *
     * @param planted whether tags ignore what reveals the fault, so that the wrong one matches
     */
    private StoreAnswer readAfter(Fault fault, boolean planted) throws IOException {
        long older = write(BLOCK);
        long other = write(BLOCK + 1);
        long at = write(BLOCK);
        leaveOnlyTheLocations();
        Segments segments = device.state().segments;
        assertEquals(segments.of(older), segments.of(at));
        ByteBuffer wrong = stored(fault == Fault.MISDIRECTED_WRITE ? other : older, STORED);
        int checksum = BlockTag.checksum(wrong.getLong(Blocks.SIZE));
        if (fault == Fault.LOST_WRITE) {
            long salt = segments.salt(segments.of(at));
            long earlier =
                    BlockTag.binding(~salt, segments.generationAt(at) - 1, at, M1.value(), BLOCK);
            wrong.putLong(Blocks.SIZE, BlockTag.of(earlier, checksum));
        }
        if (planted) {
            long binding = segments.tagBinding(at, M1.value(), BLOCK).orElseThrow();
            wrong.putLong(Blocks.SIZE, BlockTag.of(binding, checksum));
        }
        overwrite(at, wrong);
        return device.settle(M1, new StoreRequest.Read(range(BLOCK, 1)));
    }

    @ParameterizedTest
    @EnumSource
    void aWrongBlockWithAnIntactTagIsReportedAsCorrupt(Fault fault) throws IOException {
        assertArrayEquals(
                new long[] {BLOCK},
                assertInstanceOf(StoreAnswer.Corrupt.class, readAfter(fault, false)).bad());
    }

    @ParameterizedTest
    @EnumSource
    void thatCheckFailsIfTheTagDoesNotRevealTheFault(Fault fault) throws IOException {
        assertInstanceOf(StoreAnswer.Blocks.class, readAfter(fault, true));
    }

    @Test
    void aTagDependsOnEveryPartOfItsBinding() {
        long tag = BlockTag.of(BlockTag.binding(1, 2, 3, 4, 5), 6);
        assertTrue(BlockTag.matches(tag, BlockTag.binding(1, 2, 3, 4, 5)));
        for (int part = 0; part < 5; part++) {
            for (int bit = 0; bit < Long.SIZE; bit++) {
                long[] p = {1, 2, 3, 4, 5};
                p[part] ^= 1L << bit;
                assertFalse(BlockTag.matches(tag, BlockTag.binding(p[0], p[1], p[2], p[3], p[4])));
                assertFalse(BlockTag.matches(tag ^ 1L << bit, BlockTag.binding(1, 2, 3, 4, 5)));
            }
        }
    }

    @Test
    void aDamagedBlockIsReportedAsCorrupt() {
        long at = write(BLOCK);
        leaveOnlyTheLocations();
        disk.flip("log", at * 8 + 77);
        assertArrayEquals(new long[] {BLOCK}, device.readDamaged(M1, range(BLOCK, 1)).bad());
    }

    @Test
    void aDamagedTagCostsOnlyAMapPage() {
        long at = write(BLOCK);
        Payload written = payload(seq, 1);
        leaveOnlyTheLocations();
        long misses = device.misses();
        assertEquals(written, device.read(M1, range(BLOCK, 1)));
        assertEquals(misses, device.misses());

        disk.flip("log", (at + Blocks.SIZE) * 8);
        assertEquals(written, device.read(M1, range(BLOCK, 1)));
        assertEquals(misses + 1, device.misses());
    }

    /** The cleaner would otherwise give the old data a new tag and a matching map entry. */
    @Test
    void theCleanerDoesNotAdoptAStaleRecord() throws IOException {
        long older = write(BLOCK);
        long at = write(BLOCK);
        leaveOnlyTheLocations();
        int header = RecordFrame.payloadOffset(Integer.BYTES);
        overwrite(at - header, stored(older - header, header + STORED));

        long generation = device.state().segments.generationAt(at);
        Random random = new Random(1);
        for (int i = 0; device.state().segments.generationAt(at) == generation; i++) {
            assertTrue(i < 20_000, "the segment was never cleaned");
            write((long) random.nextInt(1, PAGES) * Blocks.PER_PAGE + random.nextInt(128));
            disk.forget();
        }
        assertArrayEquals(new long[] {BLOCK}, device.readDamaged(M1, range(BLOCK, 1)).bad());
    }
}
