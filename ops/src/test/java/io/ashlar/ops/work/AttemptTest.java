package io.ashlar.ops.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Attempts whose work hangs until it is released, and then returns whether it was interrupted. */
@Timeout(60)
class AttemptTest {
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration LONG = Duration.ofHours(1);

    private record FakeClaim(Runnable reply, boolean isOverdue, boolean isCancelled)
            implements Claim {
        @Override
        public void heartbeat() {
            reply.run();
        }
    }

    private final Semaphore proceed = new Semaphore(0);
    private final Attempt<Boolean> attempt = Attempt.start("test", this::hang);
    private int heartbeats;

    private boolean hang() {
        proceed.acquireUninterruptibly();
        return Thread.interrupted();
    }

    @AfterEach
    void release() {
        proceed.release(2);
    }

    private void assertEnds(Attempt<Boolean> hanging, boolean interrupted) {
        release();
        assertTrue(hanging.awaitEnd(LONG));
        assertEquals(Optional.of(new Outcome.Returned<>(interrupted)), hanging.outcome());
    }

    private static void refuse(ErrorCode code) {
        throw new StorageException(code, "refused");
    }

    @Test
    void anErrorBecomesTheOutcomeAndWakesTheOwner() throws InterruptedException {
        Error error = new OutOfMemoryError();
        Semaphore ended = new Semaphore(0);
        Attempt<String> failing =
                Attempt.startOnPlatformThread(
                        "test",
                        () -> {
                            throw error;
                        },
                        ended::release);
        ended.acquire();
        assertEquals(Optional.of(error), failing.failure());
        assertFalse(failing.cancel());
    }

    @Test
    void aSecondCancellationDoesNotInterruptTheCleanup() throws InterruptedException {
        Semaphore cleaning = new Semaphore(0);
        Attempt<Boolean> cancelled =
                Attempt.start(
                        "test",
                        () -> {
                            assertThrows(InterruptedException.class, proceed::acquire);
                            cleaning.release();
                            return hang();
                        });
        assertTrue(cancelled.cancel());
        cleaning.acquire();
        assertFalse(cancelled.cancel());
        assertFalse(cancelled.awaitCleanup(SHORT));
        assertEnds(cancelled, false);
    }

    @Test
    void cancelledWorkThatHangsIsInterruptedAndThenAbandoned() throws InterruptedException {
        Runnable reply =
                () ->
                        assertEquals(
                                ++heartbeats > Attempt.HEARTBEATS_TO_INTERRUPT,
                                attempt.isCancelled());
        assertEquals(
                Optional.empty(),
                attempt.supervise(new FakeClaim(reply, false, true), SHORT, SHORT));
        assertEquals(Attempt.HEARTBEATS_TO_ABANDON, heartbeats);
        assertEnds(attempt, true);
    }

    @Test
    void lostRepliesDoNotStopTheWork() throws InterruptedException {
        Runnable reply =
                () -> {
                    if (++heartbeats > Attempt.HEARTBEATS_TO_ABANDON) {
                        release();
                    }
                    refuse(ErrorCode.UNAVAILABLE);
                };
        assertTrue(attempt.supervise(new FakeClaim(reply, false, false), SHORT, SHORT).isPresent());
        assertEnds(attempt, false);
    }

    @Test
    void aLostReplyStopsTheWorkOnceTheClaimIsOverdue() {
        Claim claim = new FakeClaim(() -> refuse(ErrorCode.UNAVAILABLE), true, false);
        assertThrows(StorageException.class, () -> attempt.supervise(claim, SHORT, LONG));
        assertEnds(attempt, true);
    }

    @Test
    void aLostClaimStopsTheWorkAtOnce() {
        Claim claim = new FakeClaim(() -> refuse(ErrorCode.FENCED), false, false);
        assertThrows(StorageException.class, () -> attempt.supervise(claim, SHORT, LONG));
        assertEnds(attempt, true);
    }
}
