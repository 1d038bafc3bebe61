package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapSeqLock;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the read path that bypasses the device thread, with controlled interleavings. */
final class FastPathReadsTest {

    private static final long BLOCKS = 16 << 8;

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final Cache cache = new Cache();
    private final List<StoreAnswer> answers = new ArrayList<>();
    private final List<StoreRequest> leftOver = new ArrayList<>();
    private final DiskReads diskReads = new DiskReads("test", 4);
    private boolean diskFails;
    private long seq;
    private BenchDevice device;
    private FastPathReads quick;

    /** A fake page cache that holds everything by default. */
    private final class Cache implements CachedBytes {

        private boolean has = true;
        private int reads;
        private Runnable meanwhile = () -> {};

        @Override
        public boolean read(int length, long at, Sink sink) {
            reads++;
            byte[] bytes = Arrays.copyOfRange(disk.content("log"), (int) at, (int) at + length);
            meanwhile.run();
            if (has) {
                sink.take(bytes);
            }
            return has;
        }

        @Override
        public boolean fetch(int length, long at, Sink sink) {
            return read(length, at, sink);
        }
    }

    @BeforeEach
    void open() throws IOException {
        Samples.format(disk, 16L << 20, 1 << 20);
        FaultyFiles.Fault fault =
                new FaultyFiles.Fault() {
                    @Override
                    public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
                        return Optional.of(cache);
                    }

                    @Override
                    public void write(String name, DeviceFile file, ByteBuffer source, long at)
                            throws IOException {
                        if (diskFails) {
                            throw new IOException("Input/output error");
                        }
                        file.write(source, at);
                    }
                };
        device =
                BenchDevice.firstBoot(
                        new FaultyFiles(disk, fault),
                        new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, 4, 1, true));
        device.create(M1, 1, BLOCKS);
        quick = device.fastPathReads(diskReads, (id, request, reply) -> leftOver.add(request));
    }

    private boolean take(long first, int count) {
        return quick.take(M1, new StoreRequest.Read(range(first, count)), answers::add, null);
    }

    private Payload answered() {
        return assertInstanceOf(StoreAnswer.Blocks.class, answers.getLast()).payload();
    }

    private BlockMap map() {
        return Objects.requireNonNull(device.device().mirrors.get(M1)).map;
    }

    private StoreRequest.Append next(long first, Payload data) {
        seq++;
        return Samples.write(1, seq, Samples.data(first, data), Math.max(0, seq - 1));
    }

    private void write(long first, Payload data) {
        device.done(M1, next(first, data));
    }

    @Test
    void answersCachedBlocksAndZerosInline() {
        write(10, payload(1, 3));
        write(14, payload(2, 1));
        assertTrue(take(9, 7));
        assertEquals(Payload.zeros(1), answered().slice(0, 1));
        assertEquals(payload(1, 3), answered().slice(1, 3));
        assertEquals(payload(2, 1), answered().slice(5, 1));
        assertEquals(-1, answered().firstCorrupt());
        assertTrue(take(10, 3));
        assertEquals(payload(1, 3), answered());
        assertTrue(take(BLOCKS - 1, 1));
        assertEquals(Payload.zeros(1), answered());
    }

    private Cut snapshot(long id) {
        seq++;
        device.change(M1, seq, new Change.Snapshot(new SnapshotId(id)));
        return new Cut(new SnapshotId(id), new Position(1, seq));
    }

    private static List<StoreRequest> dataAndStatus(Cut cut) {
        BlockRange range = range(8, 8);
        return List.of(
                new StoreRequest.ReadAsOf(cut, range),
                new StoreRequest.ListRuns(
                        new RunQuery(range, Optional.of(cut), OptionalLong.empty())));
    }

    private void assertDeclined(Cut cut) {
        dataAndStatus(cut).forEach(one -> assertFalse(quick.take(M1, one, answers::add, null)));
    }

    @Test
    void answersForSnapshotsLikeTheDeviceThread() {
        write(10, payload(1, 3));
        device.change(M1, ++seq, new Change.Zero(range(12, 1), /* trim= */ true));
        device.change(M1, ++seq, new Change.Zero(range(13, 1), /* trim= */ false));
        Cut first = snapshot(1);
        write(9, payload(2, 2));
        Cut second = snapshot(2);
        write(10, payload(3, 5));
        for (Cut cut : List.of(first, second)) {
            for (StoreRequest request : dataAndStatus(cut)) {
                assertTrue(quick.take(M1, request, answers::add, null));
                assertEquals(device.settle(M1, request), answers.getLast());
            }
        }
        assertTrue(
                quick.take(M1, new StoreRequest.ReadAsOf(first, range(10, 2)), answers::add, null));
        assertEquals(payload(1, 3).slice(0, 2), answered());
    }

    @Test
    void declinesASnapshotThatIsUnknownOrDeleted() {
        write(10, payload(1, 3));
        Cut cut = snapshot(1);
        assertDeclined(new Cut(cut.snapshot(), new Position(2, cut.at().seq())));
        device.done(M1, new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(2)));
        assertDeclined(cut);
    }

    @Test
    void declinesSnapshotsDuringAResync() {
        write(10, payload(1, 3));
        Cut cut = snapshot(1);
        BlockSet stale = new BlockSet();
        stale.add(range(10, 1));
        device.done(
                M1,
                new StoreRequest.Append(
                        new JournalRecord.ResyncStart(cut.at(), stale, List.of(cut))));
        assertDeclined(cut);
    }

    @Test
    void declinesAnOldVersionWhoseMapPageIsNotInMemory() {
        write(10, payload(1, 3));
        Cut cut = snapshot(1);
        write(10, payload(2, 1));
        for (int page = 1; page < 12; page++) {
            write(page * 256L, payload(page, 1));
        }
        map().pageOf(10);
        assertDeclined(cut);
    }

    @Test
    void leavesLongAndInvalidReadsToTheDeviceThread() {
        assertFalse(take(0, 17));
        assertFalse(take(BLOCKS, 1));
        assertFalse(quick.take(M2, new StoreRequest.Read(range(0, 1)), answers::add, null));
        device.settle(M1, new StoreRequest.Drop());
        assertFalse(take(0, 1));
        assertEquals(List.of(), answers);
    }

    /** The map already points to the offset, but the data is still in the write buffer. */
    @Test
    void doesNotReadTheFileForBufferedRecords() {
        write(10, payload(1, 1));
        device.ask(M1, next(10, payload(2, 1)));
        assertFalse(take(10, 1));
        assertEquals(0, cache.reads);
        device.flush();
        assertTrue(take(10, 1));
        assertEquals(payload(2, 1), answered());
    }

    /** Even data with a matching checksum may belong to another record. */
    @Test
    void doesNotTrustASegmentThatIsUsedAgainMeanwhile() {
        write(10, payload(1, 1));
        cache.meanwhile = this::reuseItsSegment;
        assertFalse(take(10, 1));
        assertEquals(1, cache.reads);
        cache.meanwhile = () -> {};
        assertTrue(take(10, 1));
    }

    /** Reuses the block's segment. The block is written again, and keeps its content. */
    private void reuseItsSegment() {
        Segments segments = device.device().segments;
        long at = map().pageOf(10).at(10);
        long generation = segments.generationAt(at);
        while (segments.generationAt(at) <= generation) {
            write(256, payload(seq, 200));
            write(10, payload(1, 1));
        }
    }

    @Test
    void aDiskReadIsRepeatedIfItsSegmentIsReused() throws Exception {
        write(10, payload(1, 1));
        cache.has = false;
        assertTrue(take(10, 1));
        assertEquals(List.of(), answers);
        cache.has = true;
        reuseItsSegment();
        CompletableFuture<StoreRequest> left = new CompletableFuture<>();
        FastPathReads other =
                device.fastPathReads(diskReads, (id, request, reply) -> left.complete(request));
        cache.has = false;
        assertTrue(
                other.take(
                        M1,
                        new StoreRequest.Read(range(10, 1)),
                        answer -> left.completeExceptionally(new AssertionError(answer)),
                        null));
        cache.has = true;
        reuseItsSegment();
        diskReads.start();
        assertEquals(new StoreRequest.Read(range(10, 1)), left.get());
        assertEquals(List.of(new StoreRequest.Read(range(10, 1))), leftOver);
        assertEquals(List.of(), answers);
        diskReads.close();
    }

    @Test
    void readsUncachedBlocksFromTheDisk() {
        write(10, payload(1, 3));
        cache.has = false;
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        BlockRange range = range(9, 5);
        assertTrue(quick.take(M1, new StoreRequest.Read(range), answer::complete, null));
        assertTrue(quick.busy());
        assertFalse(answer.isDone());
        diskReads.start();
        Payload read = assertInstanceOf(StoreAnswer.Blocks.class, answer.join()).payload();
        assertEquals(payload(1, 3), read.slice(1, 3));
        assertEquals(Payload.zeros(1), read.slice(4, 1));
        diskReads.close();
    }

    @Test
    void neverReturnsABadBlock() {
        write(10, payload(1, 1));
        long at = map().pageOf(10).at(10);
        disk.flip("log", at * 8 + 77);
        assertFalse(take(10, 1));
        assertEquals(List.of(), answers);
    }

    @Test
    void aFailedDeviceAnswersNothingThoughTheCacheHasIt() {
        write(10, payload(1, 1));
        diskFails = true;
        device.failed(M1, next(11, payload(2, 1)));
        assertFalse(take(10, 1));
        assertEquals(0, cache.reads);
    }

    @Test
    void takesNothingOnceItIsToBeClosed() {
        write(10, payload(1, 1));
        quick.refuse();
        assertFalse(take(10, 1));
        assertEquals(0, cache.reads);
    }

    /** The memory of an evicted map page is reused for a page with other blocks. */
    @Test
    void everyChangeOfAMapMovesItsStamp() throws IOException {
        Device inside = device.device();
        BlockMap map = map();
        long seen = inside.stamp.beginRead();
        assertTrue(inside.stamp.validate(seen));

        write(10, payload(1, 1));
        long written = moved(seen);
        for (int page = 1; page < 12; page++) {
            write(page * 256L, payload(page, 1));
        }
        assertTrue(map.peek(10).isEmpty(), "a page more than fit into memory is still there");
        seen = moved(written);
        map.pageOf(10);
        assertTrue(map.peek(10).isPresent());
        seen = moved(seen);
        assertTrue(map.evict(map.page(0)));
        seen = moved(seen);
        device.settle(M1, new StoreRequest.Drop());
        moved(seen);
    }

    private long moved(long before) {
        Device inside = device.device();
        assertFalse(inside.stamp.validate(before));
        assertNotEquals(before, inside.stamp.beginRead());
        assertTrue(inside.stamp.validate(inside.stamp.beginRead()));
        return inside.stamp.beginRead();
    }

    @Test
    void noReadValidatesDuringAChange() {
        MapSeqLock stamp = new MapSeqLock();
        long before = stamp.beginRead();
        stamp.beginWrite();
        assertFalse(stamp.validate(before));
        assertFalse(stamp.validate(stamp.beginRead()));
        stamp.endWrite();
        assertFalse(stamp.validate(before));
        assertTrue(stamp.validate(stamp.beginRead()));
    }
}
