package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.Proxies;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.AsyncReader;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests direct reads on an event loop, with controlled interleavings. Nothing is in the page cache.
 */
final class DirectReadsTest {

    private static final StoreAnswer REPEATED =
            new StoreAnswer.Failed(ErrorCode.IO, "repeated on the device thread");

    private final ForgetfulDisk disk = new ForgetfulDisk();
    @AutoClose private final DiskReads diskReads = new DiskReads("test", 4);
    private final Queue<Started> started = new ArrayDeque<>();
    private long seq;
    private BenchDevice device;
    private FastPathReads reads;

    /** A direct read, with the bytes that the disk had when it began. */
    private record Started(MemorySegment bytes, AsyncReader.Listener ended) {}

    @BeforeEach
    void open() throws IOException {
        Samples.format(disk, 16L << 20, 1 << 20);
        AsyncReader reader =
                (_, at, length, ended) ->
                        started.add(
                                new Started(
                                        MemorySegment.ofArray(disk.content("log"))
                                                .asSlice(at, length),
                                        ended));
        device =
                BenchDevice.firstBoot(
                        new FaultyFiles(disk, new EmptyPageCache(_ -> reader)),
                        new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, 4, 1, true));
        device.create(M1, 1, 16 << 8);
        reads = device.fastPathReads(diskReads, (_, _, reply) -> reply.accept(REPEATED));
        write(10, payload(1, 2));
    }

    private void write(long first, Payload data) {
        seq++;
        Change change = Samples.data(first, data);
        device.change(M1, seq, change);
    }

    private CompletableFuture<StoreAnswer> read(int count) {
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        assertTrue(
                reads.take(
                        M1,
                        new StoreRequest.Read(range(10, count)),
                        answer::complete,
                        Proxies.unused(ReadLoop.class)));
        return answer;
    }

    /** Returns the number of direct reads that it has completed. */
    private int completeAll() {
        int count = 0;
        for (; !started.isEmpty(); count++) {
            assertTrue(reads.busy());
            Started next = started.remove();
            next.ended.accept(next.bytes);
        }
        return count;
    }

    private static Payload data(CompletableFuture<StoreAnswer> answer) {
        return assertInstanceOf(StoreAnswer.Blocks.class, answer.join()).payload();
    }

    private void reuseAllSegments() {
        Segments segments = device.device().segments;
        long end = segments.nextGeneration() + 3L * segments.count();
        while (segments.nextGeneration() < end) {
            write(256, payload(seq, 200));
        }
    }

    @Test
    void answersWhenAllPiecesHaveArrived() {
        write(100, payload(3, 2));
        write(13, payload(2, 1));
        CompletableFuture<StoreAnswer> answer = read(4);
        assertEquals(2, completeAll());
        assertFalse(reads.busy());
        assertEquals(payload(1, 2), data(answer).slice(0, 2));
        assertEquals(Payload.zeros(1), data(answer).slice(2, 1));
        assertEquals(payload(2, 1), data(answer).slice(3, 1));
    }

    @Test
    void neighboursInTheLogShareARequest() {
        write(12, payload(2, 1));
        CompletableFuture<StoreAnswer> answer = read(3);
        assertEquals(1, completeAll());
        assertEquals(payload(2, 1), data(answer).slice(2, 1));
    }

    @Test
    void theLongestShortReadIsSplitIntoRequests() {
        write(10, payload(2, 16));
        CompletableFuture<StoreAnswer> answer = read(16);
        device.device().readLatency.take();
        assertEquals(4, completeAll());
        assertEquals(1, device.device().readLatency.take().requests());
        assertEquals(payload(2, 16), data(answer));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedOrWrongReadIsRepeatedThroughThePageCache(boolean fails) {
        CompletableFuture<StoreAnswer> answer = read(2);
        Started first = started.remove();
        first.ended.accept(fails ? null : first.bytes.fill((byte) 7));
        assertFalse(answer.isDone());
        assertTrue(reads.busy());
        diskReads.start();
        assertEquals(payload(1, 2), data(answer));
    }

    @Test
    void neverReturnsADamagedBlock() {
        disk.flip("log", map().pageOf(10).at(10) * 8);
        CompletableFuture<StoreAnswer> answer = read(2);
        assertEquals(1, completeAll());
        diskReads.start();
        assertEquals(REPEATED, answer.join());
    }

    @Test
    void doesNotTrustASegmentThatWasReused() {
        CompletableFuture<StoreAnswer> answer = read(2);
        write(10, payload(2, 2));
        reuseAllSegments();
        completeAll();
        assertEquals(REPEATED, answer.join());
    }

    private BlockMap map() {
        return Objects.requireNonNull(device.device().mirrors.get(M1)).map;
    }

    private void evictMapPage() {
        for (int i = 0; map().peek(10).isPresent(); i++) {
            write((1 + i % 15) * 256L, payload(i, 1));
        }
    }

    /** Any request makes the device thread cache the pages that were fetched. */
    private void runDeviceThread() {
        device.ask(M1, new StoreRequest.Sync());
    }

    @Test
    void readsAMapPageAndItsDeltaOnce() {
        evictMapPage();
        write(11, payload(2, 1));
        evictMapPage();
        long fetches = device.device().cache.fetches();
        CompletableFuture<StoreAnswer> answer = read(2);
        assertEquals(4, completeAll());
        assertEquals(payload(1, 2).slice(0, 1), data(answer).slice(0, 1));
        assertEquals(payload(2, 1), data(answer).slice(1, 1));
        write(12, payload(3, 1));
        assertEquals(fetches, device.device().cache.fetches());

        evictMapPage(); // the next delta must include the fetched one
        assertEquals(answer.join(), device.settle(M1, new StoreRequest.Read(range(10, 2))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOutdatedMapPageIsNeitherUsedNorCached(boolean evictedAgain) {
        evictMapPage();
        CompletableFuture<StoreAnswer> answer = read(2);
        write(10, payload(2, 2));
        if (evictedAgain) {
            evictMapPage();
        }
        completeAll();
        StoreAnswer current = new StoreAnswer.Blocks(payload(2, 2));
        assertEquals(evictedAgain ? REPEATED : current, answer.join());
        assertEquals(current, device.settle(M1, new StoreRequest.Read(range(10, 2))));
    }

    @ParameterizedTest
    @CsvSource({"0,true", "0,false", "1,true", "1,false"})
    void aFailedOrWrongMapReadIsLeftToTheDeviceThread(int part, boolean fails) {
        evictMapPage();
        write(11, payload(2, 1));
        evictMapPage();
        CompletableFuture<StoreAnswer> answer = read(2);
        Started bad = List.copyOf(started).get(part);
        started.remove(bad);
        bad.ended.accept(fails ? null : bad.bytes.fill((byte) 0));
        completeAll();
        assertEquals(REPEATED, answer.join());
        runDeviceThread();
        assertEquals(Optional.empty(), map().peek(10));
    }

    @Test
    void theMapPageOfADroppedMirrorDoesNotServeItsSuccessor() {
        evictMapPage();
        BlockMap dropped = map();
        CompletableFuture<StoreAnswer> answer = read(2);
        device.settle(M1, new StoreRequest.Drop());
        device.create(M1, 1, 16 << 8);
        device.pass(1);
        completeAll();
        runDeviceThread();
        assertEquals(Payload.zeros(2), data(answer));
        assertNull(dropped.loaded(0));
    }
}
