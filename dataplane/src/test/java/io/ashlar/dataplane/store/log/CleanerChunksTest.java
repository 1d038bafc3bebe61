package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.gc.Cleaner;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Segments;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the cleaner reads its victim in chunks, and in which order it writes the blocks. */
class CleanerChunksTest implements IoTaskRunner {

    private static final int SEGMENT = 128 << 10;

    /** Holds four records of one block. */
    private static final int SMALL_CHUNK = 18 << 10;

    /** The blocks in the victim, in log order. They belong to two map pages. */
    private static final List<Integer> BLOCKS =
            List.of(7, 300, 5, 302, 6, 301, 4, 303, 3, 304, 2, 305);

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final ArrayDeque<IoTask> prefetches = new ArrayDeque<>();
    private GoldenParts parts;
    private Segments segments;
    private long seq;

    @BeforeEach
    void fillTheFirstSegment() throws IOException {
        Samples.format(disk, 8L * SEGMENT, SEGMENT);
        parts = new GoldenParts(disk);
        segments = parts.device.segments;
        writeAll();
        parts.tail.moveToLowestFree();
        write(599); // raises the floor above the victim's changes
        parts.sync();
    }

    private void writeAll() throws IOException {
        for (int block : BLOCKS) {
            write(block);
        }
    }

    private void write(int block) throws IOException {
        seq++;
        Change change = Samples.data(block, Samples.payload(seq, 1));
        parts.append(Samples.write(1, seq, change, seq - 1).record());
    }

    private long at(int block) {
        return parts.mirror.map.pageOf(block).at(BlockMap.indexOf(block));
    }

    /** Returns a cleaner that has read the first chunk, and has not moved any block. */
    private Cleaner begin(int chunkBytes) throws IOException {
        Cleaner cleaner =
                new Cleaner(
                        parts.device, parts.tail, parts.appender, this, chunkBytes, () -> false);
        assertTrue(cleaner.pick(1));
        cleaner.step(1);
        return cleaner;
    }

    private void completePrefetch() throws IOException {
        IoTask task = prefetches.remove();
        task.run();
        task.done();
    }

    private void assertAllMoved() {
        for (int block : BLOCKS) {
            assertEquals(
                    BlockEntry.DATA, parts.mirror.map.pageOf(block).kind(BlockMap.indexOf(block)));
            assertNotEquals(0, segments.of(at(block)));
        }
    }

    @Test
    void writesBlocksInVolumeOrderWithOneRecordForEachMapPage() throws IOException {
        long records = parts.tail.number();
        begin(SEGMENT).step(Long.MAX_VALUE);
        assertEquals(records + 2, parts.tail.number());
        for (int i = 1; i < 6; i++) {
            assertEquals(at(2) + (long) i * Blocks.SIZE, at(2 + i));
            assertEquals(at(300) + (long) i * Blocks.SIZE, at(300 + i));
        }
        assertTrue(at(7) < at(300));
    }

    @Test
    void splitsARecordToFillTheCurrentSegment() throws IOException {
        while (parts.tail.remainingBytes() > 4 * Blocks.SIZE) {
            write(599);
        }
        begin(SEGMENT).step(Long.MAX_VALUE);
        assertEquals(1, segments.of(at(2)));
        assertEquals(2, segments.of(at(7)));
    }

    @Test
    void leavesABlockThatWasOverwrittenAfterItsChunkWasRead() throws IOException {
        Cleaner cleaner = begin(SEGMENT);
        write(5);
        long newer = at(5);
        cleaner.step(Long.MAX_VALUE);
        assertEquals(newer, at(5));
        assertAllMoved();
    }

    @Test
    void usesThePrefetchedChunkInsteadOfTheDisk() throws IOException {
        Cleaner cleaner = begin(SMALL_CHUNK);
        completePrefetch();
        disk.flip("log", at(6) * 8);
        cleaner.step(Long.MAX_VALUE);
        assertAllMoved();
    }

    @Test
    void readsEachByteOfAChunkOnce() throws IOException {
        long before = disk.bytesRead();
        begin(SEGMENT).step(Long.MAX_VALUE);
        assertAllMoved();
        long read = disk.bytesRead() - before;
        assertTrue(read > (long) BLOCKS.size() * Blocks.SIZE && read <= SEGMENT, read + " bytes");
    }

    @Test
    void readsABlockAgainBeforeMarkingItLost() throws IOException {
        Cleaner cleaner = begin(SMALL_CHUNK);
        disk.flip("log", at(6) * 8);
        completePrefetch();
        disk.flip("log", at(6) * 8);
        cleaner.step(Long.MAX_VALUE);
        assertAllMoved();
    }

    @Test
    void aPrefetchKeepsItsSegmentFromBeingFreed() throws IOException {
        begin(SMALL_CHUNK).step(Long.MAX_VALUE);
        assertAllMoved();
        parts.checkpoint();
        assertNotEquals(0, segments.generation(0));
        completePrefetch();
        assertEquals(0, segments.generation(0));
    }

    @Test
    void givesUpAVictimThatWasFreed() throws IOException {
        Cleaner cleaner = begin(SMALL_CHUNK);
        completePrefetch();
        writeAll();
        parts.checkpoint();
        assertEquals(0, segments.generation(0));
        long records = parts.tail.number();
        cleaner.step(Long.MAX_VALUE);
        assertEquals(0, prefetches.size());
        assertEquals(records, parts.tail.number());
    }

    @Override
    public void background(IoTask task) {
        prefetches.add(task);
    }

    @Override
    public void read(IoTask task) {
        throw new AssertionError("the cleaner reads only in the background");
    }

    @Override
    public void sync(IoTask task) {
        throw new AssertionError("the cleaner does not sync");
    }
}
