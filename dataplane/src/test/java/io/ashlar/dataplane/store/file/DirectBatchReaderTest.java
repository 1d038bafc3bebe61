package io.ashlar.dataplane.store.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.dataplane.store.file.BatchReader.Range;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests batched direct reads on the real kernel, and on a queue that fails. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DirectBatchReaderTest {

    private static final int SIZE = (2 << 20) + 1234;
    private static final int SECTOR = 512;
    private static final List<Range> FOUR =
            IntStream.range(0, 4).mapToObj(i -> new Range(i * 8192L + 100, 4096)).toList();

    @TempDir Path directory;

    private final Random random = new Random(1);
    private final byte[] content = new byte[SIZE];
    private final List<FakeQueue> queues = new CopyOnWriteArrayList<>();
    private CompletableFuture<Boolean> diskAnswers = CompletableFuture.completedFuture(true);
    private ToLongFunction<ReadQueue.Read> result = read -> read.target().byteSize();
    private CachedFile.InFlightWrites writes = (_, _) -> false;
    private int accepted = ReadQueue.DEPTH;
    private boolean setUpFails;
    private boolean collectFails;
    private boolean destroyFails;
    private int fileCloses;

    /** Completes one read for each call, the last first, with a signal between any two. */
    private final class FakeQueue implements ReadQueue {
        List<Read> reads = List.of();
        int inFlight;
        boolean signal;
        boolean destroyed;

        @Override
        public int submit(List<Read> batch) {
            assertEquals(0, inFlight);
            reads = List.copyOf(batch);
            inFlight = Math.min(accepted, reads.size());
            return inFlight;
        }

        @Override
        public int collect(int count, long[] results) throws IOException {
            diskAnswers.join();
            assertEquals(inFlight, count);
            if (collectFails) {
                throw new IOException("io_getevents failed");
            }
            signal = !signal;
            if (signal) {
                return 0;
            }
            Read read = reads.get(--inFlight);
            read.target()
                    .copyFrom(
                            MemorySegment.ofArray(content)
                                    .asSlice(read.at(), read.target().byteSize()));
            results[inFlight] = result.applyAsLong(read);
            return 1;
        }

        @Override
        public boolean destroy() {
            assertTrue(hasMemory());
            destroyed = true;
            return !destroyFails;
        }

        boolean hasMemory() {
            return reads.getFirst().target().scope().isAlive();
        }
    }

    /** The indexes of the delivered ranges, whose bytes were correct, and the number of batches. */
    private record Outcome(List<Integer> received, int batches) {}

    @BeforeEach
    void fill() {
        random.nextBytes(content);
    }

    private DirectBatchReader fake() {
        return new DirectBatchReader(directory, this::newQueue, SECTOR, writes, () -> fileCloses++);
    }

    private ReadQueue newQueue() throws IOException {
        if (setUpFails) {
            throw new IOException("io_setup failed");
        }
        FakeQueue queue = new FakeQueue();
        queues.add(queue);
        return queue;
    }

    private Outcome read(BatchReader reader, List<Range> ranges) {
        List<Integer> received = new ArrayList<>();
        List<Integer> batches = new ArrayList<>();
        reader.read(
                ranges,
                new BatchReader.Listener() {
                    @Override
                    public void batchEnded(int reads, long startNanos) {
                        batches.add(reads);
                    }

                    @Override
                    public void received(int index, MemorySegment bytes) {
                        int at = (int) ranges.get(index).at();
                        assertArrayEquals(
                                Arrays.copyOfRange(content, at, at + ranges.get(index).length()),
                                bytes.toArray(ValueLayout.JAVA_BYTE));
                        received.add(index);
                    }
                });
        return new Outcome(received, batches.size());
    }

    private DirectoryFiles onDisk() throws IOException {
        assumeTrue(
                Set.of("ext4", "xfs", "btrfs").contains(Files.getFileStore(directory).type()),
                "the directory for temporary files does not support AIO");
        return DirectoryFiles.hold(directory);
    }

    @Test
    void readsAnyRangesEvenIfTheyAreDirtyInThePageCache() throws IOException {
        try (DirectoryFiles files = onDisk()) {
            DeviceFile file = files.create("log");
            BatchReader reader = file.batchReader().orElseThrow();
            for (int longest : new int[] {4096, BatchReader.MAX_RANGE_BYTES}) {
                random.nextBytes(content);
                file.write(ByteBuffer.wrap(content), 0);
                List<Range> ranges = new ArrayList<>();
                for (int i = 0; i < 300; i++) {
                    int length = 1 + random.nextInt(longest);
                    ranges.add(new Range(random.nextInt(SIZE - length), length));
                }
                ranges.add(new Range(SIZE - 4096, 4096));
                ranges.add(new Range(SIZE - 4095, 4096)); // ends beyond the file
                assertEquals(
                        IntStream.range(0, 301).boxed().toList(), read(reader, ranges).received());
            }
        }
    }

    @Test
    void neverDeliversWhatADirectWriteInFlightReplaces() throws IOException {
        try (DirectoryFiles files = onDisk()) {
            DeviceFile file = files.create("log");
            WriteBehind uncached = file.uncached();
            BatchReader reader = file.batchReader().orElseThrow();
            ByteBuffer buffer = ByteBuffer.allocateDirect(2 << 20).alignedSlice(4096);
            for (int round = 0; round < 50; round++) {
                random.nextBytes(content);
                uncached.reclaim(buffer.clear());
                uncached.write(buffer.put(content, 0, 1 << 20).flip(), 0);
                read(reader, FOUR);
                uncached.settle();
                assertEquals(4, read(reader, FOUR).received().size());
            }
        }
    }

    @Test
    void isUnavailableOnTmpfs() throws IOException {
        Path memory = Files.createTempDirectory(Path.of("/dev/shm"), "ashlar");
        try (DirectoryFiles files = DirectoryFiles.hold(memory)) {
            assertTrue(files.create("log").batchReader().isEmpty());
        } finally {
            for (String name : List.of("log", DirectoryFiles.LOCK, "")) {
                Files.deleteIfExists(memory.resolve(name));
            }
        }
    }

    @Test
    void readsWholeSectorsInFullBatches() {
        try (DirectBatchReader reader = fake()) {
            List<Range> ranges = Stream.generate(FOUR::getLast).limit(ReadQueue.DEPTH + 1).toList();
            assertEquals(2, read(reader, ranges).batches());
            ReadQueue.Read last = queues.getFirst().reads.getFirst();
            assertEquals(3 * 8192, last.at());
            assertEquals(4096 + SECTOR, last.target().byteSize());
        }
    }

    @Test
    void omitsFailedShortAndRefusedReads() {
        accepted = 3;
        result = read -> read.at() == 0 ? -5 : read.at() == 8192 ? 4096 : 4096 + SECTOR;
        try (DirectBatchReader reader = fake()) {
            assertEquals(new Outcome(List.of(2), 1), read(reader, FOUR));
            accepted = 0;
            assertEquals(new Outcome(List.of(), 0), read(reader, FOUR));
        }
    }

    @Test
    void omitsRangesWithAWriteInFlight() {
        writes = (at, _) -> at == 8192;
        try (DirectBatchReader reader = fake()) {
            assertEquals(List.of(0, 2, 3), read(reader, FOUR).received());
        }
    }

    @Test
    void deliversNothingUntilTheKernelGrantsAQueue() {
        try (DirectBatchReader reader = fake()) {
            setUpFails = true;
            assertEquals(List.of(), read(reader, FOUR).received());
            setUpFails = false;
            assertEquals(4, read(reader, FOUR).received().size());
        }
    }

    @Test
    void neitherReusesNorFreesABufferThatTheKernelMayWriteTo() {
        collectFails = true;
        destroyFails = true;
        try (DirectBatchReader reader = fake()) {
            assertEquals(List.of(), read(reader, FOUR).received());
            collectFails = false;
            assertEquals(List.of(), read(reader, FOUR).received());
        }
        assertEquals(1, queues.size());
        assertTrue(queues.getFirst().hasMemory());
    }

    @Test
    void threadsShareABoundedPoolThatClosingFreesAfterTheirReads() throws InterruptedException {
        diskAnswers = new CompletableFuture<>();
        DirectBatchReader reader = fake();
        List<Outcome> outcomes = new CopyOnWriteArrayList<>();
        List<Thread> threads = new ArrayList<>();
        int readers = 2 * DirectBatchReader.MAX_BATCHES;
        for (int i = 0; i < readers; i++) {
            threads.add(blocked(() -> outcomes.add(read(reader, FOUR))));
        }
        threads.add(blocked(reader::close));
        assertEquals(0, fileCloses);

        diskAnswers.complete(true);
        for (Thread thread : threads) {
            thread.join();
        }
        assertEquals(readers, outcomes.stream().filter(one -> one.received().size() == 4).count());
        assertEquals(DirectBatchReader.MAX_BATCHES, queues.size());
        assertTrue(queues.stream().allMatch(queue -> queue.destroyed));
        assertFalse(queues.stream().anyMatch(FakeQueue::hasMemory));

        reader.close();
        assertEquals(1, fileCloses);
        assertEquals(List.of(), read(reader, FOUR).received());
    }

    /** Starts a thread, and returns it once it waits or has ended. */
    private static Thread blocked(Runnable work) {
        Thread thread = Thread.ofPlatform().daemon().start(work);
        while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        return thread;
    }
}
