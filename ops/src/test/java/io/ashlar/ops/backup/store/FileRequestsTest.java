package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class FileRequestsTest {
    private static final Duration FOREVER = Duration.ofHours(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    @TempDir private Path directory;
    private final Semaphore thaw = new Semaphore(0);
    private final Semaphore started = new Semaphore(0);

    @AfterEach
    void endRequests() {
        thaw.release(100);
    }

    private FileRequests requests(Duration stall, Duration retryAfter) {
        return new FileRequests(
                "the store", directory, new FileRequests.Limits(stall, retryAfter, 3, FOREVER));
    }

    private boolean hang() {
        started.release();
        thaw.acquireUninterruptibly();
        return true;
    }

    private static void assertStalls(Executable request) {
        StorageException e = assertThrows(StorageException.class, request);
        assertEquals(ErrorCode.UNAVAILABLE, e.code());
        assertTrue(e.toString().contains("has not answered for"), e::toString);
    }

    @Test
    void aReadThatBlocksInTheKernelFails() throws Exception {
        Duration stall = Duration.ofMillis(500);
        try (HangingFile _ = new HangingFile(directory.resolve("root"))) {
            assertStalls(() ->
                    DirectoryStore.open(
                                    directory,
                                    new FileRequests.Limits(stall, FOREVER, 3, FOREVER),
                                    _ -> {})
                            .read("root"));
        }
    }

    @Test
    void anAbandonedRequestChangesNothingWhenTheStoreContinues() throws Exception {
        DirectoryStore store = new DirectoryStore(directory);
        store.write("db/old", new byte[1]);
        List<Runnable> changes =
                List.of(
                        () -> store.write("db/new", new byte[1]),
                        () -> store.deleteAll(List.of("db/old")));
        CompletableFuture<Boolean> refused = new CompletableFuture<>();

        assertStalls(() ->
                requests(SHORT, FOREVER)
                        .change(() ->
                                hang()
                                        && refused.complete(
                                                changes.stream()
                                                        .allMatch(FileRequestsTest::fails))));
        thaw.release();

        assertTrue(refused.get());
        assertEquals(
                List.of("db/old"), store.list("").stream().map(ObjectStore.Entry::name).toList());
    }

    private static boolean fails(Runnable change) {
        try {
            change.run();
            return false;
        } catch (StorageException _) {
            return true;
        }
    }

    @Test
    void aHungChangeBlocksLaterChangesButNoReads() throws InterruptedException {
        assertStalls(() -> requests(SHORT, FOREVER).change(this::hang));
        started.acquire();

        assertStalls(() -> requests(SHORT, FOREVER).change(this::hang));
        assertEquals(0, started.availablePermits());
        assertEquals("data", requests(FOREVER, FOREVER).read(() -> "data"));
        thaw.release();
        assertEquals("done", requests(FOREVER, FOREVER).change(() -> "done"));
    }

    @Test
    void aHungStoreIsTriedAgainWithABoundedNumberOfThreads() throws InterruptedException {
        for (int attempt = 0; attempt < 6; attempt++) {
            assertStalls(() -> requests(SHORT, Duration.ZERO).read(this::hang));
        }
        started.acquire(3);
        assertEquals(0, started.availablePermits());
    }

    @Test
    void aReplacedFileSystemIsUsedAlthoughManyRequestsStayBlocked() {
        assertStalls(() -> requests(SHORT, FOREVER).read(this::hang));
        FileRequests.Limits limits =
                new FileRequests.Limits(Duration.ofSeconds(10), FOREVER, 1, Duration.ZERO);
        assertEquals("data", new FileRequests("the store", directory, limits).read(() -> "data"));
    }

    @Test
    void aStoreIsTriedLessOftenAsBlockedThreadsAccumulate() {
        assertEquals(
                List.of(5L, 10L, 10L, 20L, 40_960L),
                Stream.of(63, 64, 79, 80, 256)
                        .map(FileRequests.Limits.DEFAULT::blockingTime)
                        .map(Duration::toMinutes)
                        .toList());
    }

    @Test
    void aRequestThatAdvancesMayTakeLongerThanTheLimit() {
        Duration stall = Duration.ofMillis(500);
        long end = System.nanoTime() + 2 * stall.toNanos();
        DirectoryStore store = new DirectoryStore(directory);
        store.write("a", new byte[1]);

        assertTrue(
                requests(stall, FOREVER)
                        .read(() -> {
                            while (System.nanoTime() - end < 0) {
                                store.read("a");
                            }
                            return true;
                        }));
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread caller = Thread.currentThread();
        Supplier<Boolean> request =
                () -> {
                    caller.interrupt();
                    return hang();
                };

        assertThrows(StorageException.class, () -> requests(FOREVER, FOREVER).read(request));
        assertTrue(Thread.interrupted());
    }

    @Test
    void anObjectOfSeveralChunksIsReadAsItWasWritten() {
        byte[] bytes = new byte[(3 << 20) + 5];
        new Random(1).nextBytes(bytes);
        ObjectStore store = DirectoryStore.open(directory, FileRequests.Limits.DEFAULT, _ -> {});
        store.write("db/pack", bytes);

        assertArrayEquals(bytes, store.read("db/pack"));
        assertArrayEquals(
                Arrays.copyOfRange(bytes, 7, bytes.length),
                store.read("db/pack", 7, bytes.length - 7));
    }
}
