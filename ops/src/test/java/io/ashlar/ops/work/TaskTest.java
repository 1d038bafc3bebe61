package io.ashlar.ops.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tasks whose work hangs until it is released, and then returns whether it was interrupted. */
@Timeout(60)
class TaskTest {
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofHours(1);

    private final Semaphore proceed = new Semaphore(0);
    private final List<Outcome<Boolean>> reports = new CopyOnWriteArrayList<>();
    private final Hanging task = new Hanging("a");
    private Runnable beforeHanging = () -> {};
    private Runnable renewal = () -> {};
    private boolean overdue;
    private int renewals;

    private final class Hanging extends Task<String, Boolean> {
        Hanging(String subject) {
            super("test", subject, subject, subject);
        }

        @Override
        protected Boolean run() {
            beforeHanging.run();
            proceed.acquireUninterruptibly();
            return Thread.interrupted();
        }

        @Override
        protected void renew(String latest) {
            renewal.run();
        }

        @Override
        protected boolean isOverdue() {
            return overdue;
        }

        @Override
        protected void report(Outcome<Boolean> result) {
            reports.add(result);
        }
    }

    @AfterEach
    void release() {
        proceed.release(2);
    }

    private void assertEnds(boolean interrupted) {
        release();
        assertTrue(task.awaitEnd(LONG));
        assertEquals(Optional.of(new Outcome.Returned<>(interrupted)), task.outcome());
    }

    private static void refuse(ErrorCode code) {
        throw new StorageException(code, "refused");
    }

    private void supervise(Duration interval) {
        task.start(Worker.VIRTUAL, () -> {});
        new Renewal(SHORT, interval).supervise(task);
    }

    @Test
    void anErrorBecomesTheOutcomeAndWakesTheOwner() throws InterruptedException {
        Error error = new OutOfMemoryError();
        Semaphore ended = new Semaphore(0);
        beforeHanging =
                () -> {
                    throw error;
                };
        task.start(Worker.PLATFORM, ended::release);
        ended.acquire();
        assertEquals(Optional.of(error), task.failure());
        task.cancel();
        assertFalse(task.isCancelled());
    }

    @Test
    void aSecondCancellationDoesNotInterruptTheCleanup() throws InterruptedException {
        Semaphore cleaning = new Semaphore(0);
        beforeHanging =
                () -> {
                    assertThrows(InterruptedException.class, proceed::acquire);
                    cleaning.release();
                };
        task.start(Worker.VIRTUAL, () -> {});
        task.cancel();
        cleaning.acquire();
        task.cancel();
        assertFalse(task.awaitEnd(SHORT));
        assertEnds(false);
    }

    @Test
    void cancelledWorkThatHangsIsInterruptedAndThenAbandoned() {
        Semaphore interrupts = new Semaphore(0);
        beforeHanging =
                () -> {
                    assertThrows(InterruptedException.class, proceed::acquire);
                    interrupts.release();
                };
        renewal =
                () -> {
                    task.cancelAfterStep();
                    if (++renewals <= Renewal.RENEWALS_TO_INTERRUPT) {
                        assertEquals(0, interrupts.availablePermits());
                    } else if (renewals == Renewal.RENEWALS_TO_INTERRUPT + 1) {
                        interrupts.acquireUninterruptibly();
                    }
                };
        supervise(SHORT);
        assertEquals(Renewal.RENEWALS_TO_ABANDON, renewals);
        assertEquals(
                "the test was cancelled",
                ((Outcome.Failed<Boolean>) reports.getFirst()).cause().getMessage());
        assertEnds(true);
    }

    @Test
    void lostRepliesDoNotStopTheWork() {
        renewal =
                () -> {
                    if (++renewals > Renewal.RENEWALS_TO_ABANDON) {
                        release();
                    }
                    refuse(ErrorCode.UNAVAILABLE);
                };
        supervise(SHORT);
        assertEquals(List.of(new Outcome.Returned<>(false)), reports);
    }

    @Test
    void aLostReplyStopsTheWorkOnceTheClaimIsOverdue() {
        overdue = true;
        renewal = () -> refuse(ErrorCode.UNAVAILABLE);
        supervise(LONG);
        assertEquals(List.of(), reports);
        assertEnds(true);
    }

    @Test
    void aLostClaimStopsTheWorkAtOnce() {
        renewal = () -> refuse(ErrorCode.FENCED);
        supervise(LONG);
        assertEquals(List.of(), reports);
        assertEnds(true);
    }

    @Test
    void onlyAGrantedClaimKeepsItsPlace() {
        Worker<Hanging> worker = new Worker<>(Worker.VIRTUAL, 1, Duration.ZERO);
        Supplier<String> refused =
                () -> {
                    throw new StorageException(ErrorCode.IN_USE, "refused");
                };
        assertThrows(StorageException.class, () -> worker.submit(refused, _ -> Optional.of(task)));
        assertEquals(Optional.of("no"), worker.submit(() -> "no", _ -> Optional.empty()));
        assertEquals(Optional.of("yes"), worker.submit(() -> "yes", _ -> Optional.of(task)));
        assertEquals(Optional.empty(), worker.submit(refused, _ -> Optional.of(new Hanging("b"))));

        release();
        worker.close(LONG);
        assertEquals(List.of(new Outcome.Returned<>(false)), reports);
        assertEquals(List.of(), worker.tasks());
    }
}
