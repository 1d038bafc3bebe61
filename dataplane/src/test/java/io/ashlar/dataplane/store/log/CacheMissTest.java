package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests whose blocks or map pages are not cached, on a disk whose reads hang. */
final class CacheMissTest {

    private static final int PAGES = 64;
    private static final int PAGES_IN_MEMORY = 8;
    private static final long TIMEOUT_SECONDS = 30;

    @TempDir Path directory;

    private final CompletableFuture<Boolean> diskAnswers = new CompletableFuture<>();

    /** The offsets that were requested from the disk, with one permit for each. */
    private final Set<Long> requested = ConcurrentHashMap.newKeySet();

    private final Semaphore requests = new Semaphore(0);
    private final Semaphore blockedReads = new Semaphore(0);
    private volatile boolean cold;
    private volatile boolean writesFail;
    private LogStore store;
    private long seq;

    private final FaultyFiles.Fault fault =
            new FaultyFiles.Fault() {
                @Override
                public int read(String name, DeviceFile file, ByteBuffer target, long at)
                        throws IOException {
                    if (cold && name.equals("log")) {
                        request(at);
                        blockedReads.release();
                        diskAnswers.join();
                    }
                    return file.read(target, at);
                }

                @Override
                public void write(String name, DeviceFile file, ByteBuffer source, long at)
                        throws IOException {
                    if (writesFail) {
                        throw new IOException("Input/output error");
                    }
                    file.write(source, at);
                }

                @Override
                public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
                    return Optional.of(new EmptyPageCache());
                }
            };

    private final class EmptyPageCache implements CachedBytes {

        @Override
        public boolean read(int length, long at, Sink sink) {
            return false;
        }

        @Override
        public boolean fetch(int length, long at, Sink sink) {
            if (cold) {
                request(at);
            }
            return false;
        }
    }

    private void request(long at) {
        if (requested.add(at)) {
            requests.release();
        }
    }

    /** Writes the first block of each page of M1. The first pages are evicted afterwards. */
    @BeforeEach
    void fill() throws Exception {
        Samples.format(directory, "32MiB");
        open();
        done(submit(M1, new StoreRequest.Create(Samples.label(1, PAGES * Blocks.PER_PAGE))));
        done(submit(M2, new StoreRequest.Create(Samples.label(2, Blocks.PER_PAGE))));
        for (int page = 0; page < PAGES; page++) {
            done(write((long) page * Blocks.PER_PAGE, page));
            done(submit(M1, new StoreRequest.Sync()));
        }
    }

    private void open() throws IOException {
        store =
                Samples.open(
                        directory,
                        fault,
                        new LogOptions(1 << 20, 4 << 20, 2 << 20, 0, PAGES_IN_MEMORY, 4, true));
    }

    @AfterEach
    void close() {
        diskAnswers.complete(true);
        store.close();
    }

    @Test
    void aMapMissDelaysOnlyTheLaterRequestsOfItsMirror() throws Exception {
        cold = true;
        CompletableFuture<StoreAnswer> missing = write(1, 100);
        CompletableFuture<StoreAnswer> next = write((PAGES - 1) * Blocks.PER_PAGE + 1, 101);
        CompletableFuture<StoreAnswer> sync = submit(M1, new StoreRequest.Sync());
        CompletableFuture<StoreAnswer> read = submit(M1, new StoreRequest.Read(range(0, 2)));
        await(blockedReads, 1);

        CompletableFuture<DeviceUse> use = new CompletableFuture<>();
        store.use(use::complete);

        writeToOtherMirror();
        assertFalse(missing.isDone() || next.isDone() || sync.isDone() || read.isDone());
        assertFalse(use.isDone(), "the device must count as unresponsive");

        diskAnswers.complete(true);
        assertNotNull(use.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        done(missing);
        done(next);
        done(sync);
        assertBlocks(read, 0, 100);
    }

    /** After a restart, the index that locates the map pages is on disk too. */
    @Test
    void anIndexMissDoesNotDelayOtherMirrors() throws Exception {
        for (int i = 0; i < 2 * PAGES_IN_MEMORY; i++) { // checkpoints, so that M1 needs no replay
            MirrorId other = new MirrorId(10 + i);
            done(submit(other, new StoreRequest.Create(Samples.label(10 + i, Blocks.PER_PAGE))));
            done(submit(other, Samples.write(1, 1, 0, payload(i, 1))));
            done(submit(other, new StoreRequest.Sync()));
        }
        store.close();
        open();
        cold = true;
        CompletableFuture<StoreAnswer> read = submit(M1, new StoreRequest.Read(range(0, 1)));
        await(blockedReads, 1);

        writeToOtherMirror();

        diskAnswers.complete(true);
        assertBlocks(read, 0);
    }

    @Test
    void theMapPagesOfWaitingRequestsAreReadConcurrently() throws Exception {
        cold = true;
        for (int page = 0; page < 16; page++) {
            var _ = submit(M1, new StoreRequest.Read(range((long) page * Blocks.PER_PAGE, 1)));
        }
        await(requests, 16);
    }

    @Test
    void aFailedDeviceAnswersTheRequestsThatWaitForMapPages() throws Exception {
        cold = true;
        CompletableFuture<StoreAnswer> missing = write(1, 100);
        await(blockedReads, 1);

        writesFail = true;
        var _ = submit(M2, Samples.write(1, 1, 0, payload(200, 1)));

        assertInstanceOf(StoreAnswer.Failed.class, answer(missing));
    }

    @Test
    void aLongReadRequestsAllItsPiecesBeforeItBlocks() throws Exception {
        int pieces = 40;
        long first = (PAGES - 1) * Blocks.PER_PAGE;
        for (int i = pieces - 1; i >= 0; i--) {
            done(write(first + i, 100 + i));
        }
        cold = true;
        var read = submit(M1, new StoreRequest.Read(range(first, pieces)));
        await(blockedReads, 1);
        assertEquals(pieces, requested.size());

        writeToOtherMirror();

        diskAnswers.complete(true);
        assertBlocks(read, LongStream.range(100, 100 + pieces).toArray());
    }

    private void writeToOtherMirror() throws Exception {
        done(submit(M2, Samples.write(1, 1, 0, payload(200, 1))));
        done(submit(M2, new StoreRequest.Sync()));
    }

    private CompletableFuture<StoreAnswer> write(long block, long content) {
        return submit(M1, Samples.write(1, ++seq, block, payload(content, 1)));
    }

    private CompletableFuture<StoreAnswer> submit(MirrorId mirror, StoreRequest request) {
        return new BlockingClient(store).submit(mirror, request);
    }

    private static StoreAnswer answer(CompletableFuture<StoreAnswer> request) throws Exception {
        return request.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static void done(CompletableFuture<StoreAnswer> request) throws Exception {
        assertInstanceOf(StoreAnswer.Done.class, answer(request));
    }

    private static void await(Semaphore events, int count) throws InterruptedException {
        assertTrue(events.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    private static void assertBlocks(CompletableFuture<StoreAnswer> read, long... contents)
            throws Exception {
        byte[] bytes = assertInstanceOf(StoreAnswer.Blocks.class, answer(read)).payload().bytes();
        assertEquals(contents.length * Blocks.SIZE, bytes.length);
        for (int i = 0; i < contents.length; i++) {
            assertArrayEquals(
                    payload(contents[i], 1).bytes(),
                    Arrays.copyOfRange(bytes, i * Blocks.SIZE, (i + 1) * Blocks.SIZE));
        }
    }
}
