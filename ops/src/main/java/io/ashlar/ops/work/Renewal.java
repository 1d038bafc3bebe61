package io.ashlar.ops.work;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the claim of one task, which expires unless it is renewed, and reports the outcome. */
record Renewal(Duration firstDelay, Duration interval) {

    /** A task that ends within the first delay needs no renewal. */
    static final Renewal DEFAULT = new Renewal(Duration.ofMillis(500), Duration.ofSeconds(3));

    /** A cancelled task that has not ended after this many renewals is interrupted. */
    static final int RENEWALS_TO_INTERRUPT = 2;

    /** After this many, it is abandoned even if it has not cleaned up. */
    static final int RENEWALS_TO_ABANDON = 8;

    private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);

    /**
     * Returns once the task has ended or been abandoned, its claim is lost or overdue, or the
     * calling thread is interrupted. The task is interrupted in any case.
     */
    void supervise(Task<?, ?> task) {
        try {
            renewUntilEnd(task);
            task.report();
        } catch (StorageException e) {
            LOG.warn("{} has ended without recording its result: {}", task, e.getMessage());
        } catch (InterruptedException _) {
            LOG.info("{} is interrupted, because this process stops", task);
        }
    }

    private void renewUntilEnd(Task<?, ?> task) throws InterruptedException {
        try {
            Duration delay = firstDelay;
            int sinceCancellation = 0;
            while (sinceCancellation < RENEWALS_TO_ABANDON && !task.awaitEnd(delay)) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                renew(task);
                delay = interval;
                sinceCancellation += task.isCancelled() ? 1 : 0;
                if (sinceCancellation == RENEWALS_TO_INTERRUPT) {
                    task.cancel();
                }
            }
        } finally {
            task.interrupt();
        }
    }

    private static <A> void renew(Task<A, ?> task) {
        try {
            task.renew(task.arguments());
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE || task.isOverdue()) {
                throw e;
            }
        }
    }
}
