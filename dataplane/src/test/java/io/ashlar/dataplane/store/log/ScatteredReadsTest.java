package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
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
import io.ashlar.dataplane.store.file.BatchReader;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which pieces of a long read use direct I/O, and what happens if that fails. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ScatteredReadsTest {

    private static final int BLOCKS = 64;

    @TempDir Path directory;

    private final byte[] model = new byte[BLOCKS * Blocks.SIZE];
    private final List<Long> direct = new CopyOnWriteArrayList<>();
    private final List<Long> buffered = new CopyOnWriteArrayList<>();
    private final AtomicInteger probes = new AtomicInteger();
    private final CompletableFuture<Boolean> submitted = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> diskAnswers =
            CompletableFuture.completedFuture(true);
    private volatile LongPredicate cached = _ -> false;
    private volatile LongPredicate failsDirectly = _ -> false;
    private volatile LongPredicate wrongDirectly = _ -> false;
    private volatile LongPredicate failsBuffered = _ -> false;
    private LogStore store;
    private BlockingClient client;
    private long seq;

    private final FaultyFiles.Fault fault =
            new FaultyFiles.Fault() {
                @Override
                public int read(String name, DeviceFile file, ByteBuffer target, long at)
                        throws IOException {
                    buffered.add(at);
                    if (failsBuffered.test(at)) {
                        throw new IOException("Input/output error");
                    }
                    return file.read(target, at);
                }

                @Override
                public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
                    return Optional.of(new FakePageCache(file, at -> probe(at)));
                }

                @Override
                public Optional<BatchReader> batchReader(DeviceFile file, BatchReader through) {
                    return Optional.of(
                            new PlainBatchReader((target, at) -> readDirectly(file, target, at)));
                }
            };

    private int readDirectly(DeviceFile file, ByteBuffer target, long at) throws IOException {
        direct.add(at);
        submitted.complete(true);
        diskAnswers.join();
        if (failsDirectly.test(at)) {
            throw new IOException("Input/output error");
        }
        int n = file.read(target, at);
        if (wrongDirectly.test(at)) {
            target.put(n - 1, (byte) ~target.get(n - 1));
        }
        return n;
    }

    private boolean probe(long at) {
        probes.incrementAndGet();
        return cached.test(at);
    }

    @BeforeEach
    void open() throws IOException {
        Samples.format(directory, "64MiB");
        store = Samples.open(directory, fault, LogOptions.DEFAULT);
        client = new BlockingClient(store);
        client.create(M1, 1, Blocks.PER_PAGE);
    }

    @AfterEach
    void close() {
        diskAnswers.complete(true);
        store.close();
    }

    /** Writes all blocks in descending order, with other data after every few writes. */
    private void scatter(int blocksPerWrite, int neighbours) {
        for (int i = 1; i <= BLOCKS / blocksPerWrite; i++) {
            int block = BLOCKS - i * blocksPerWrite;
            Payload payload = payload(++seq, blocksPerWrite);
            client.done(M1, Samples.write(1, seq, block, payload));
            System.arraycopy(
                    payload.bytes(), 0, model, block * Blocks.SIZE, payload.bytes().length);
            if (i % neighbours == 0) {
                client.done(M1, Samples.write(1, ++seq, BLOCKS, payload(0, 2)));
            }
        }
        forgetReads();
    }

    private void forgetReads() {
        direct.clear();
        buffered.clear();
        probes.set(0);
        store.takeLatency();
    }

    private void assertContent() {
        assertArrayEquals(model, client.read(M1, range(0, BLOCKS)).bytes());
    }

    /** Returns the log offsets of the ranges that an uncached read fetches directly. */
    private List<Long> ranges() {
        assertContent();
        List<Long> offsets = List.copyOf(direct);
        forgetReads();
        return offsets;
    }

    @Test
    void uncachedPiecesAreReadDirectlyAfterAFewProbesAndEachCountsAsARequest() {
        scatter(1, 1);
        assertContent();
        assertEquals(BLOCKS, direct.size());
        assertEquals(List.of(), buffered);
        assertEquals(8, probes.get());
        assertEquals(BLOCKS, store.takeLatency().reads());
    }

    @Test
    void neighboursInTheLogAreReadTogether() {
        scatter(2, 4);
        assertContent();
        assertEquals(BLOCKS / 8, direct.size());
        assertEquals(List.of(), buffered);
    }

    @Test
    void eachLongRunIsOneRequest() {
        scatter(1, 16);
        assertContent();
        assertEquals(4, direct.size());
        assertEquals(4, store.takeLatency().reads());
        assertEquals(List.of(), buffered);
    }

    @Test
    void aContiguousReadThatIsAloneUsesReadahead() {
        scatter(BLOCKS, 1);
        assertEquals(List.of(), ranges());
    }

    @Test
    void contiguousReadsBesideAnotherAreDirectExceptForASample() {
        scatter(BLOCKS, 1);
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        failsBuffered = _ -> blocked.complete(true) && resumed.join();
        store.submit(M1, new StoreRequest.Read(range(0, BLOCKS)), _ -> {});
        try {
            blocked.join();
            assertEquals(126, IntStream.range(0, 128).filter(_ -> !ranges().isEmpty()).count());
        } finally {
            resumed.complete(false);
        }
    }

    @Test
    void cachedPiecesAreNotReadFromTheDisk() {
        scatter(1, 1);
        List<Long> all = ranges();
        cached = at -> at >= all.get(10);
        assertEquals(all.subList(0, 10), ranges());
        cached = _ -> true;
        assertEquals(List.of(), ranges());
    }

    @Test
    void aPieceThatFailsOrABlockThatIsWrongIsReadAgainThroughThePageCache() {
        scatter(2, 1);
        List<Long> all = ranges();
        failsDirectly = at -> at == all.get(7);
        wrongDirectly = at -> at == all.get(3);
        assertContent();
        assertEquals(List.of(all.get(7), all.get(3) + Blocks.SIZE), buffered);
    }

    @Test
    void aBlockIsBadIfBothReadsFail() {
        scatter(1, 1);
        long last = ranges().getFirst();
        wrongDirectly = at -> at == last;
        failsBuffered = wrongDirectly;
        StoreAnswer answer = client.settle(M1, new StoreRequest.Read(range(0, BLOCKS)));
        assertArrayEquals(
                new long[] {BLOCKS - 1}, assertInstanceOf(StoreAnswer.Corrupt.class, answer).bad());
    }

    @Test
    void aBatchThatHangsDelaysOnlyItsOwnRead() {
        scatter(1, 1);
        diskAnswers = new CompletableFuture<>();
        CompletableFuture<StoreAnswer> read = new CompletableFuture<>();
        store.submit(M1, new StoreRequest.Read(range(0, BLOCKS)), read::complete);
        assertTrue(submitted.join());

        client.create(M2, 2, Blocks.PER_PAGE);
        client.done(M2, Samples.write(1, 1, 0, payload(1, 1)));
        client.done(M2, new StoreRequest.Sync());
        assertFalse(read.isDone());

        diskAnswers.complete(true);
        assertArrayEquals(
                model, assertInstanceOf(StoreAnswer.Blocks.class, read.join()).payload().bytes());
    }
}
