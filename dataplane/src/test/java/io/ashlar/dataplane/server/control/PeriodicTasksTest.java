package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class PeriodicTasksTest {

    /** If an exception ended the heartbeat task, the cluster would consider the server dead. */
    @Test
    void retriesAFailedTask() throws InterruptedException {
        CountDownLatch times = new CountDownLatch(3);
        try (PeriodicTasks tasks = new PeriodicTasks()) {
            tasks.every(
                    Duration.ofMillis(1),
                    "surprising",
                    () -> {
                        times.countDown();
                        if (times.getCount() == 2) {
                            throw new IllegalStateException("a surprise");
                        }
                        if (times.getCount() == 1) {
                            throw new OutOfMemoryError("for a moment");
                        }
                    });
            assertTrue(times.await(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void runsATaskAtOnceWhenTriggered() throws InterruptedException {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch second = new CountDownLatch(2);
        try (PeriodicTasks tasks = new PeriodicTasks()) {
            Runnable atOnce =
                    tasks.every(
                            Duration.ofDays(1),
                            "rare",
                            () -> {
                                first.countDown();
                                second.countDown();
                            });
            assertTrue(first.await(20, TimeUnit.SECONDS));
            atOnce.run();
            assertTrue(second.await(20, TimeUnit.SECONDS));
        }
    }

    /** A second task runs a hundred times meanwhile. */
    @Test
    void anIdleTaskResumesWhenTriggered() throws InterruptedException {
        Semaphore done = new Semaphore(0);
        AtomicBoolean needed = new AtomicBoolean();
        CountDownLatch others = new CountDownLatch(100);
        try (PeriodicTasks tasks = new PeriodicTasks()) {
            Duration period = Duration.ofMillis(1);
            Runnable wake = tasks.whileNeeded(period, needed::get, "resting", done::release);
            assertTrue(done.tryAcquire(20, TimeUnit.SECONDS));
            tasks.every(period, "other", others::countDown);
            assertTrue(others.await(20, TimeUnit.SECONDS));
            assertEquals(0, done.availablePermits());

            needed.set(true);
            wake.run();
            assertTrue(done.tryAcquire(10, 20, TimeUnit.SECONDS));
        }
    }

    /** Every task fails repeatedly during an outage, but the log shows it once. */
    @Test
    void logsAnOutageAndItsEndOnceEach() throws InterruptedException {
        Logger logger = (Logger) LoggerFactory.getLogger(PeriodicTasks.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Level before = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        CountDownLatch done = new CountDownLatch(2);
        try (PeriodicTasks tasks = new PeriodicTasks()) {
            CyclicBarrier together = new CyclicBarrier(2);
            for (String name : List.of("heartbeat", "plans")) {
                AtomicInteger times = new AtomicInteger();
                tasks.every(
                        Duration.ofMillis(1),
                        name,
                        () -> {
                            meet(together);
                            if (times.incrementAndGet() < 5) {
                                throw new StorageException(ErrorCode.UNAVAILABLE, "no majority");
                            }
                            if (times.get() == 7) { // the previous run's lines are logged
                                done.countDown();
                            }
                        });
            }
            assertTrue(done.await(20, TimeUnit.SECONDS));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        assertEquals(
                List.of("no majority", "the metadata group answers again"),
                lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    private static void meet(CyclicBarrier others) {
        try {
            others.await();
        } catch (InterruptedException | BrokenBarrierException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }
}
