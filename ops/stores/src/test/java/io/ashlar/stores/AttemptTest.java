package io.ashlar.stores;

import static io.ashlar.stores.OnBucket.FOREVER;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AttemptTest {

    @Test
    void endsACancelledRequestThatClearsItsInterruptAndBlocksAgain() throws InterruptedException {
        Thread caller = Thread.currentThread();
        Semaphore callerReturned = new Semaphore(0);
        CountDownLatch ended = new CountDownLatch(1);
        Function<Attempt, String> request =
                _ -> {
                    caller.interrupt();
                    callerReturned.acquireUninterruptibly();
                    Thread.interrupted();
                    assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                    ended.countDown();
                    return "";
                };

        assertThrows(InterruptedException.class, () -> new Attempt(FOREVER, FOREVER).run(request));
        callerReturned.release();
        ended.await();
    }

    @Test
    void aTrickleIsNoProgress() {
        Function<Attempt, String> request =
                attempt -> {
                    while (!Thread.currentThread().isInterrupted()) {
                        attempt.transferred(1);
                        LockSupport.parkNanos(1_000_000);
                    }
                    return "";
                };
        Duration limit = Duration.ofMillis(200);

        assertThrows(Attempt.Stalled.class, () -> new Attempt(limit, limit).run(request));
    }
}
