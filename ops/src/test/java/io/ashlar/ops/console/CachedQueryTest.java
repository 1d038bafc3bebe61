package io.ashlar.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CachedQueryTest {

    private final AtomicLong clock = new AtomicLong();
    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void asksAgainOnlyWhenTheAnswerIsOld() {
        CachedQuery<Integer> latest = new CachedQuery<>(asked::incrementAndGet, clock::get);
        assertEquals(1, latest.get());
        clock.addAndGet(CachedQuery.FRESH_NANOS - 1);
        assertEquals(1, latest.get());
        clock.addAndGet(1);
        assertEquals(2, latest.get());
    }

    @Test
    void concurrentCallersShareOneSlowQuery() {
        CountDownLatch answer = new CountDownLatch(1);
        CachedQuery<Integer> latest =
                new CachedQuery<>(
                        () -> {
                            awaitUninterruptibly(answer);
                            return asked.incrementAndGet();
                        },
                        () -> clock.getAndAdd(CachedQuery.FRESH_NANOS));
        List<CompletableFuture<Integer>> waiting = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            waiting.add(CompletableFuture.supplyAsync(latest::get, Thread::startVirtualThread));
        }
        while (clock.get() < 50 * CachedQuery.FRESH_NANOS) { // each has read the clock once
            Thread.onSpinWait();
        }
        answer.countDown();
        waiting.forEach(one -> assertEquals(1, one.join()));
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
