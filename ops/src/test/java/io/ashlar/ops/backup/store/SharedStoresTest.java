package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedStoresTest {
    private static final Duration FOREVER = Duration.ofHours(1);
    private static final Duration HANG = Duration.ofSeconds(30);

    private final MemoryStore objects = new MemoryStore();
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private volatile Runnable onWrite = SharedStoresTest::timeOut;

    private static void timeOut() {
        throw new StorageException(ErrorCode.UNAVAILABLE, "no answer");
    }

    private static SharedStores stores(Duration slow, Duration probeWait) {
        return new SharedStores(
                () -> true, new StoreBreaker.Timing(slow, probeWait, FOREVER, FOREVER));
    }

    private static SharedStores probedOften(Duration expiry) {
        return new SharedStores(
                () -> true,
                new StoreBreaker.Timing(
                        Duration.ZERO, Duration.ZERO, Duration.ofMillis(1), expiry));
    }

    private static void awaitNoneUnresponsive(SharedStores stores) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (stores.unresponsive() > 0) {
            assertTrue(
                    System.nanoTime() - startNanos < HANG.toNanos(),
                    "the store still counts as unresponsive");
            Thread.sleep(1);
        }
    }

    private ObjectStore open(SharedStores stores, String location) {
        Supplier<ObjectStore> opener =
                () ->
                        new ForwardingStore(objects) {
                            @Override
                            public void write(String name, byte[] bytes) {
                                writes.add(name);
                                onWrite.run();
                                super.write(name, bytes);
                            }
                        };
        return stores.use(() -> SharedStores.open(location, opener));
    }

    private static void assertWriteFails(ObjectStore store, String name) {
        assertEquals("no answer", failureMessage(() -> store.write(name, new byte[0])));
    }

    @Test
    void laterJobsDoNotWaitForAStoreThatHangs() throws InterruptedException {
        SharedStores stores = stores(Duration.ZERO, Duration.ZERO);
        ObjectStore store = open(stores, "hung");
        assertWriteFails(store, "first");
        Semaphore probing = new Semaphore(0);
        Semaphore thaw = new Semaphore(0);
        onWrite =
                () -> {
                    probing.release();
                    thaw.acquireUninterruptibly();
                };

        assertWriteFails(store, "second");
        probing.acquire();
        assertWriteFails(open(stores, "hung"), "third");

        assertEquals(List.of("first", "_probe"), writes);
        assertEquals(1, stores.unresponsive());
        thaw.release(2);
        open(stores, "other").write("fourth", new byte[0]);
    }

    @Test
    void aStoreCanBeReadWhileItsWritesFailAndIsUsedAgainWhenItAnswers() {
        SharedStores stores = stores(Duration.ZERO, FOREVER);
        ObjectStore store = open(stores, "hung");
        assertWriteFails(store, "first");
        assertEquals(List.of(), store.list(""));
        assertWriteFails(store, "second");

        onWrite = () -> {};
        store.write("third", new byte[0]);

        assertEquals(0, stores.unresponsive());
        assertEquals(
                List.of("third"), store.list("").stream().map(ObjectStore.Entry::name).toList());
    }

    @Test
    void aQuickFailureRefusesNothing() {
        SharedStores stores = stores(FOREVER, FOREVER);
        assertWriteFails(open(stores, "full"), "first");
        assertWriteFails(open(stores, "full"), "second");

        assertEquals(List.of("first", "second"), writes);
    }

    @Test
    void aRecoveryIsNoticedWithoutAJob() throws InterruptedException {
        SharedStores stores = probedOften(FOREVER);
        assertWriteFails(open(stores, "hung"), "first");
        assertEquals(1, stores.unresponsive());
        onWrite = () -> {};
        awaitNoneUnresponsive(stores);
    }

    @Test
    void aStoreThatNoJobUsesIsNoLongerCounted() throws InterruptedException {
        SharedStores stores = probedOften(Duration.ZERO);
        assertWriteFails(open(stores, "hung"), "first");
        awaitNoneUnresponsive(stores);
    }
}
