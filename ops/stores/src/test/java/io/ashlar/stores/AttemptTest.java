package io.ashlar.stores;

import static io.ashlar.stores.OnBucket.FOREVER;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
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
}
