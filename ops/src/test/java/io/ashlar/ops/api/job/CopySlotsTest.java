package io.ashlar.ops.api.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.ops.backup.store.StoreActivity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CopySlotsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final CopySlots slots = CopySlots.forStores(nanos::get);
    private final BlockingQueue<String> started = new LinkedBlockingQueue<>();
    private final List<Thread> jobs = new ArrayList<>();

    @AfterEach
    void endJobs() {
        jobs.forEach(Thread::interrupt);
    }

    /**
     * Starts a job whose request lasts until it is interrupted, and returns when it runs or waits.
     */
    private Thread submit(String store) {
        return submit("tenant", store);
    }

    private Thread submit(String tenant, String store) {
        Supplier<Boolean> request =
                () -> {
                    started.add(store);
                    while (!Thread.interrupted()) {
                        LockSupport.park();
                    }
                    return true;
                };
        Thread job =
                Thread.ofVirtual()
                        .start(
                                new FutureTask<>(() ->
                                        slots.run(
                                                tenant,
                                                store,
                                                () -> {},
                                                () -> StoreActivity.current().read(request))));
        jobs.add(job);
        while (!Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING).contains(job.getState())) {
            LockSupport.parkNanos(100_000);
        }
        return job;
    }

    private void block() {
        nanos.addAndGet(StoreActivity.BLOCKED_AFTER.toNanos());
    }

    @Test
    void aTenantsJobsRunOneAtATimeInTheirOrder() throws InterruptedException {
        List<String> stores = List.of("a", "b", "a", "c");
        stores.forEach(this::submit);
        for (int i = 0; i < stores.size(); i++) {
            assertEquals(stores.get(i), started.take());
            assertEquals(List.of(), List.copyOf(started));
            jobs.get(i).interrupt();
        }
    }

    @Test
    void oneJobForAnotherStorePassesABlockedOne() throws InterruptedException {
        submit("hung");
        submit("hung");
        Thread passing = submit("b");
        block();
        assertEquals(List.of("hung", "b"), List.of(started.take(), started.take()));

        block();
        assertFalse(slots.isStuck());
        submit("c");
        assertTrue(slots.isStuck());
        assertEquals(List.of(), List.copyOf(started));

        passing.interrupt();
        assertEquals("c", started.take());
    }

    @Test
    void otherTenantsTakeTurnsBesideASlowJob() throws InterruptedException {
        submit("a", "a-1");
        submit("a", "a-2");
        Thread first = submit("b", "b-1");
        submit("b", "b-2");
        Thread second = submit("c", "c-1");
        assertEquals(List.of("a-1", "b-1"), List.of(started.take(), started.take()));
        assertFalse(slots.isStuck());

        first.interrupt();
        assertEquals("c-1", started.take());
        second.interrupt();
        assertEquals("b-2", started.take());
    }

    @Test
    void aCancelledJobLeavesTheQueue() throws InterruptedException {
        Thread first = submit("a");
        assertEquals("a", started.take());
        assertThrows(
                StorageException.class,
                () ->
                        slots.run(
                                "tenant",
                                "b",
                                () -> {
                                    throw new StorageException(
                                            ErrorCode.CONFLICT, OperationRow.CANCELLED);
                                },
                                () -> started.add("b")));
        submit("c");
        first.interrupt();
        assertEquals("c", started.take());
    }
}
