package io.ashlar.metadata.raft.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.raft.TestGroup;
import io.ashlar.metadata.raft.client.RequestGate.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.retry.RetryPolicy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The clock stands still unless a test moves it. */
@Timeout(60)
class RequestGateTest {

    private static final Duration LIMIT = Duration.ofHours(1);

    private final AtomicLong now = new AtomicLong();
    private final CallDeadline limit = new CallDeadline(LIMIT, now::get);
    private final RequestGate gate = new RequestGate(limit);
    private final AtomicInteger sent = new AtomicInteger();
    private final CompletableFuture<Boolean> reply = new CompletableFuture<>();
    private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();
    private final List<Thread> callers = new ArrayList<>();
    private final IOException refused = new IOException("Connection refused");

    @AfterEach
    void endCalls() throws InterruptedException {
        gate.close();
        reply.complete(true);
        for (Thread caller : callers) {
            caller.join();
        }
    }

    /** Returns when each of them waits, for its turn or for the reply. */
    private void call(Kind kind, int count) {
        for (int i = 0; i < count; i++) {
            callers.add(Thread.ofPlatform().daemon().start(() -> call(kind)));
        }
        TestGroup.await(() -> callers.stream().allMatch(RequestGateTest::waits));
    }

    private static boolean waits(Thread thread) {
        Thread.State state = thread.getState();
        return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    }

    private void call(Kind kind) {
        limit.begin();
        try {
            boolean _ =
                    gate.call(
                            kind,
                            () -> {
                                sent.incrementAndGet();
                                return reply.join();
                            });
        } catch (IOException e) {
            failures.add(e);
        }
    }

    private void awaitSent(int count) {
        TestGroup.await(() -> sent.get() >= count);
        assertEquals(count, sent.get());
    }

    /** Its retry takes the first turn. */
    private void failAnAttempt() {
        limit.begin();
        RetryPolicy.Event failure =
                new RetryPolicy.Event() {
                    @Override
                    public int getAttemptCount() {
                        return 1;
                    }

                    @Override
                    public Throwable getCause() {
                        return refused;
                    }
                };
        assertTrue(gate.handleAttemptFailure(failure).shouldRetry());
    }

    @Test
    void callsInFlightAreBoundedButForHeartbeatsAndLongPolls() {
        call(Kind.ORDINARY, RequestGate.MAX_IN_FLIGHT + 5);
        awaitSent(RequestGate.MAX_IN_FLIGHT);
        call(Kind.HEARTBEAT, 1);
        call(Kind.LONG_POLL, 1);
        awaitSent(RequestGate.MAX_IN_FLIGHT + 2);
        reply.complete(true);
        awaitSent(RequestGate.MAX_IN_FLIGHT + 7);
    }

    @Test
    void callersTakeTurnsWhileTheGroupIsSilentAndAllGoAtItsFirstAnswer() {
        failAnAttempt();
        call(Kind.ORDINARY, 20);
        assertEquals(0, sent.get());
        now.addAndGet(Duration.ofSeconds(1).toNanos());
        awaitSent(1);
        call(Kind.HEARTBEAT, 1);
        awaitSent(2);
        gate.answered();
        awaitSent(21);
    }

    @Test
    void aCallWhoseLimitPassesIsNotSentAndNamesTheLastFailure() {
        failAnAttempt();
        call(Kind.ORDINARY, 3);
        now.addAndGet(LIMIT.toNanos());
        TestGroup.await(() -> failures.size() + sent.get() == 3);
        assertEquals(1, sent.get(), "the one whose turn had come");
        assertSame(refused, assertInstanceOf(IOException.class, failures.peek()).getCause());
    }
}
