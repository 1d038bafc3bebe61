package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with real threads that fast-path reads never overtake earlier changes. */
final class ReadOrderTest {

    private static final int BLOCKS = 4 << 8;

    @TempDir private Path directory;
    private final Semaphore writes = new Semaphore(1 << 20);
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Runnable meanwhile = () -> {};
    private LogStore store;
    private BlockingClient client;

    /** Blocks writes to the log, and reads from the page cache, until the test releases them. */
    private final FaultyFiles.Fault fault =
            new FaultyFiles.Fault() {
                @Override
                public void write(String name, DeviceFile file, ByteBuffer source, long at)
                        throws IOException {
                    if (name.equals("log")) {
                        writes.acquireUninterruptibly();
                    }
                    file.write(source, at);
                }

                @Override
                public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
                    return file.cached(length).map(Slow::new);
                }

                @Override
                public void close(String name, DeviceFile file) throws IOException {
                    if (name.equals("log")) {
                        closed.countDown();
                    }
                    file.close();
                }
            };

    private final class Slow implements CachedBytes {

        private final CachedBytes cached;

        Slow(CachedBytes cached) {
            this.cached = cached;
        }

        @Override
        public boolean read(int length, long at, Sink sink) {
            meanwhile.run();
            return cached.read(length, at, sink);
        }

        @Override
        public boolean fetch(int length, long at, Sink sink) {
            return cached.fetch(length, at, sink);
        }
    }

    @BeforeEach
    void open() throws IOException {
        Samples.format(directory, "32MiB");
        store =
                Samples.open(
                        directory, fault, new LogOptions(1 << 20, 4 << 20, 2 << 20, 0, 2, 4, true));
        client = new BlockingClient(store);
        client.create(M1, 1, BLOCKS);
        client.create(M2, 2, BLOCKS);
    }

    @AfterEach
    void close() {
        writes.release(1 << 20);
        store.close();
    }

    private static Payload blocks(StoreAnswer answer) {
        return assertInstanceOf(StoreAnswer.Blocks.class, answer).payload();
    }

    @Test
    void aReadSeesTheAppendsBeforeItAndWaitsForNoOthers() {
        client.done(M1, Samples.write(1, 1, 10, payload(1, 1)));
        client.done(M1, Samples.write(1, 2, 300, payload(2, 1)));
        client.done(M2, Samples.write(1, 1, 10, payload(3, 1)));
        writes.drainPermits();
        // The device thread blocks on the first append, so the second is still queued.
        List<CompletableFuture<StoreAnswer>> appends = new ArrayList<>();
        appends.add(client.submit(M2, Samples.write(1, 2, 600, payload(4, 1))));
        while (writes.getQueueLength() == 0) {
            Thread.onSpinWait();
        }
        appends.add(client.submit(M1, Samples.write(1, 3, 10, payload(5, 1))));

        CompletableFuture<StoreAnswer> after =
                client.submit(M1, new StoreRequest.Read(range(10, 1)));
        CompletableFuture<StoreAnswer> elsewhere =
                client.submit(M1, new StoreRequest.Read(range(300, 1)));
        CompletableFuture<StoreAnswer> other =
                client.submit(M2, new StoreRequest.Read(range(10, 1)));

        assertEquals(payload(2, 1), blocks(elsewhere.join()));
        assertEquals(payload(3, 1), blocks(other.join()));
        assertFalse(after.isDone());
        writes.release(1 << 20);
        assertEquals(payload(5, 1), blocks(after.join()));
        appends.forEach(append -> assertInstanceOf(StoreAnswer.Done.class, append.join()));
    }

    @Test
    void aReadSeesThatItsMirrorWasDroppedBefore() {
        client.done(M1, Samples.write(1, 1, 10, payload(1, 1)));
        writes.drainPermits();
        CompletableFuture<StoreAnswer> append =
                client.submit(M2, Samples.write(1, 1, 10, payload(2, 1)));
        while (writes.getQueueLength() == 0) {
            Thread.onSpinWait();
        }
        CompletableFuture<StoreAnswer> dropped = client.submit(M1, new StoreRequest.Drop());
        CompletableFuture<StoreAnswer> after =
                client.submit(M1, new StoreRequest.Read(range(10, 1)));
        writes.release(1 << 20);
        assertInstanceOf(StoreAnswer.Failed.class, after.join());
        assertInstanceOf(StoreAnswer.Done.class, dropped.join());
        assertInstanceOf(StoreAnswer.Done.class, append.join());
    }

    /** A closed descriptor may be reused for another file immediately. */
    @Test
    void closesNoFileThatIsBeingRead() throws Exception {
        client.done(M1, Samples.write(1, 1, 10, payload(1, 1)));
        Thread closer = Thread.ofPlatform().unstarted(store::close);
        List<Boolean> closedWhileRead = new ArrayList<>();
        meanwhile =
                () -> {
                    closer.start();
                    try {
                        closedWhileRead.add(closed.await(200, TimeUnit.MILLISECONDS));
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                };
        assertEquals(payload(1, 1), client.read(M1, range(10, 1)));
        assertEquals(List.of(false), closedWhileRead);
        closer.join();
        assertEquals(0, closed.getCount());
        client.failed(M1, new StoreRequest.Read(range(10, 1)));
    }

    /**
     * Two mirrors randomly overwrite several times the device's capacity, while map pages are
     * constantly evicted. Each read must see the writes that its thread submitted before it.
     */
    @Test
    void everyReadSeesExactlyWhatWasSubmittedBeforeIt() throws Exception {
        List<Throwable> wrong = new ArrayList<>();
        List<Thread> owners = new ArrayList<>();
        for (MirrorId mirror : List.of(M1, M2)) {
            owners.add(
                    Thread.ofPlatform()
                            .uncaughtExceptionHandler((thread, e) -> {
                                synchronized (wrong) {
                                    wrong.add(e);
                                }
                            })
                            .start(() -> overwriteAndRead(mirror)));
        }
        for (Thread owner : owners) {
            owner.join();
        }
        assertEquals(List.of(), wrong);
        assertTrue(store.logBytes() > 48L << 20, store.logBytes() + " bytes");
    }

    private void overwriteAndRead(MirrorId mirror) {
        Random random = new Random(mirror.value());
        Payload[] content = new Payload[BLOCKS];
        Semaphore permits = new Semaphore(16);
        for (int seq = 1; seq <= 6000; seq++) {
            int block = random.nextInt(BLOCKS);
            content[block] = payload(mirror.value() << 32 | seq, 1);
            Change change = Samples.data(block, content[block]);
            permits.acquireUninterruptibly();
            store.submit(
                    mirror,
                    Samples.write(1, seq, change, seq - 1),
                    answer -> {
                        assertInstanceOf(StoreAnswer.Done.class, answer);
                        permits.release();
                    });
            for (int i = 0; i < 4; i++) {
                int read = i == 0 ? block : random.nextInt(BLOCKS);
                Payload expected = content[read];
                CompletableFuture<StoreAnswer> answer =
                        client.submit(mirror, new StoreRequest.Read(range(read, 1)));
                assertEquals(expected == null ? Payload.zeros(1) : expected, blocks(answer.join()));
            }
        }
    }
}
