package io.ashlar.ops.work;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A kind whose claims are a map from subject to epoch. */
@Timeout(60)
class PollerTest {
    private final Map<String, Integer> claims = new TreeMap<>();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Semaphore proceed = new Semaphore(0);
    private final Worker<Probe> worker = new Worker<>(Worker.VIRTUAL, 2, Worker.UNTIL_END);
    private volatile boolean failing;
    private boolean due;

    private final Poller<String, Probe> poller =
            new Poller<>(
                    "test",
                    MemoryCluster.withTwoVolumes(),
                    new TaskKind<Probe>() {
                        @Override
                        public Worker<Probe> worker() {
                            return worker;
                        }

                        @Override
                        public Poll<Probe> poll() {
                            return new Poll<>(
                                    claims.keySet().stream().map(Probe::new).toList(),
                                    List.of(),
                                    Duration.ZERO);
                        }
                    });

    private final class Probe extends Task<String, Boolean> {
        Probe(String subject) {
            super("probe", subject, claims.getOrDefault(subject, 0), subject);
        }

        @Override
        protected Boolean run() {
            proceed.acquireUninterruptibly();
            if (failing) {
                throw new StorageException(ErrorCode.IO, "planted");
            }
            return true;
        }

        @Override
        protected void renew(String latest) {
            if (latest.equals("a-refused")) {
                throw new StorageException(ErrorCode.CONFLICT, "refused");
            }
            events.add("renew " + latest);
        }

        @Override
        protected void report(Outcome<Boolean> result) {
            events.add("report " + arguments());
        }

        @Override
        protected boolean isDueAgain(String latest) {
            return due;
        }
    }

    @AfterEach
    void release() {
        proceed.release(9);
    }

    private void finish(Probe task) {
        proceed.release();
        assertTrue(task.awaitEnd(Duration.ofMinutes(1)));
    }

    private Probe step(String subject) {
        poller.step();
        return worker.find(subject).orElseThrow();
    }

    @Test
    void aTaskIsReportedOnceAndRunsAgainOnlyWhenDue() {
        claims.put("a", 1);
        Probe first = step("a");
        finish(first);
        poller.step();
        assertEquals(first, step("a"));
        assertEquals(List.of("report a"), events);

        due = true;
        assertTrue(step("a").isRunning());
    }

    @Test
    void aFailedTaskIsRetriedAfterItsBackoffButNotInTheStepThatReportsIt() {
        failing = true;
        claims.put("a", 1);
        Probe first = step("a");
        finish(first);
        long afterBackoff = first.endedNanos() + Duration.ofSeconds(1).toNanos();
        for (long now : List.of(afterBackoff, first.endedNanos())) {
            poller.step(now);
            assertEquals(List.of(first), worker.tasks());
        }
        assertEquals(List.of("report a"), events);

        poller.step(afterBackoff);
        assertTrue(worker.find("a").orElseThrow().isRunning());
    }

    @Test
    void aCancelledTaskIsNeverReportedAndItsSuccessorWaitsForItsEnd() {
        claims.put("a", 1);
        Probe first = step("a");
        claims.put("a", 2);
        assertEquals(first, step("a"));
        assertTrue(first.isCancelled());

        claims.put("a", 1);
        poller.step();
        finish(first);
        assertFalse(step("a").isCancelled());
        assertEquals(List.of(), events);
    }

    @Test
    void aRefusalDelaysNoOtherTaskAndTheLimitHolds() {
        claims.putAll(Map.of("a-refused", 1, "b", 1, "c", 1));
        poller.step();
        assertThrows(StorageException.class, poller::step);
        assertEquals(List.of("renew b"), events);
    }
}
