package io.ashlar.dataplane.loop;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a loop lends its thread, and keeps running while that thread is blocked. */
@Timeout(60)
@ParameterizedClass
@EnumSource(Transport.class)
final class GuardedLoopTest {
    private final GuardedLoop loop;
    private final CompletableFuture<Boolean> disk = new CompletableFuture<>();

    /** Confined to the loop, and deliberately not volatile. */
    private long counted;

    GuardedLoopTest(Transport transport) {
        loop = (GuardedLoop) transport.loops(1).next();
    }

    @AfterEach
    void stop() throws InterruptedException {
        disk.complete(true);
        loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }

    private boolean lend(Runnable call) throws Exception {
        return loop.submit(() -> loop.lend(call)).get();
    }

    private Thread runner() throws Exception {
        return loop.submit(Thread::currentThread).get();
    }

    /** Returns the thread that hangs. */
    private Thread hang() throws Exception {
        CompletableFuture<Thread> lent = new CompletableFuture<>();
        assertTrue(
                lend(() -> {
                    lent.complete(Thread.currentThread());
                    disk.join();
                }));
        return lent.get();
    }

    @Test
    void theThreadThatIsLentIsItsOwnAndNotOnTheLoop() throws Exception {
        Thread own = runner();
        assertEquals(own, hang());
        assertFalse(loop.inEventLoop(own));
    }

    @Test
    void tasksAndTimersGoOnWhileACallHangs() throws Exception {
        Thread own = hang();

        assertNotEquals(own, runner());
        assertTrue(loop.schedule(() -> loop.inEventLoop(), 1, TimeUnit.MILLISECONDS).get());
        assertFalse(lend(() -> {}), "nobody would guard the guard");

        disk.complete(true);
        while (!runner().equals(own)) {
            Thread.onSpinWait();
        }
        assertTrue(lend(() -> {}));
    }

    @Test
    void oneCallATurn() throws Exception {
        assertEquals(
                List.of(true, false),
                loop.submit(() -> List.of(loop.lend(() -> {}), loop.lend(() -> {}))).get());
    }

    @Test
    void itEndsWhenTheCallHasReturned() throws Exception {
        assertNotEquals(hang(), runner());
        Future<?> end = loop.shutdownGracefully(0, 5, TimeUnit.SECONDS);
        assertTrue(loop.submit(() -> !end.isDone()).get());

        disk.complete(true);

        assertTrue(end.await().isSuccess());
    }

    /** The calls end before the guard takes over, after it, and just then. */
    @Test
    void tasksKeepTheirOrderWhileTheLoopChangesHands() throws Exception {
        Random random = new Random(1);
        AtomicInteger calls = new AtomicInteger();
        Runnable slow =
                () -> {
                    LockSupport.parkNanos(random.nextInt(25_000_000));
                    calls.incrementAndGet();
                };
        long sent = 0;
        while (calls.get() < 50) {
            boolean _ = lend(slow);
            for (int i = 0; i < 1000; i++) {
                long turn = sent++;
                loop.execute(() -> counted += counted == turn && loop.inEventLoop() ? 1 : 0);
            }
        }
        assertEquals(sent, loop.submit(() -> counted).get());
    }

    @Test
    void aCallThatWaitsForAHungOneIsDeclined() throws Exception {
        BlockingQueue<String> seen = new LinkedBlockingQueue<>();
        loop.execute(() -> {
            loop.lendSoon(() -> seen.add("first"), () -> seen.add("not first"));
            loop.lendSoon(disk::join, () -> seen.add("not second"));
            loop.lendSoon(() -> seen.add("third"), () -> seen.add("not third"));
        });
        // On a busy machine, the guard may take even the first call for blocked.
        assertEquals(
                Set.of("first", "not third"),
                Stream.generate(() -> assertDoesNotThrow(seen::take))
                        .filter(one -> !one.equals("not second"))
                        .limit(2)
                        .collect(Collectors.toSet()));
    }
}
