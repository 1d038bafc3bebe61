package io.ashlar.ops.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CopyScheduleTest {
    private final AtomicLong nanos = new AtomicLong();
    private final CopySchedule schedule = new CopySchedule(nanos::get);
    private final Semaphore hang = new Semaphore(0);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @AfterEach
    void endReads() {
        hang.release(Integer.MAX_VALUE);
        threads.close();
    }

    private void startHangingRead(CopySchedule.Share share, CountDownLatch started) {
        var _ =
                threads.submit(() -> {
                    share.forClient(
                            Blocks.PER_PAGE,
                            () -> {
                                started.countDown();
                                hang.acquireUninterruptibly();
                            });
                    return true;
                });
    }

    @Test
    void sourcesThatHangDoNotBlockTheReadsOfAnother() throws Exception {
        for (int i = 0; i < 8; i++) {
            CountDownLatch started = new CountDownLatch(1);
            CopySchedule.Share share = schedule.newShare();
            for (int read = 0; read < 32; read++) {
                startHangingRead(share, started);
            }
            assertTrue(started.await(30, TimeUnit.SECONDS), "source " + i + " waits");
        }
    }

    @Test
    void theMemoryOfReadsDoesNotGrowWithTheNumberOfSources() throws Exception {
        CountDownLatch started = new CountDownLatch(52); // more than 256 MiB
        for (int i = 0; i < 200; i++) {
            startHangingRead(schedule.newShare(), started);
        }
        assertFalse(started.await(2, TimeUnit.SECONDS));
    }

    private CopySchedule.Share withBusyReader() throws InterruptedException {
        CopySchedule.Share share = schedule.newShare();
        CountDownLatch started = new CountDownLatch(1);
        startHangingRead(share, started);
        started.await();
        return share;
    }

    /** Copies so many pages that it would not end if it yielded for long before each. */
    private void copy(CopySchedule.Share share, Duration step) throws InterruptedException {
        for (int page = 0; page < 200; page++) {
            share.forCopy(() -> nanos.addAndGet(step.toNanos()));
        }
        assertEquals(step.multipliedBy(200).toNanos(), nanos.get());
    }

    @Test
    @Timeout(30)
    void aCopyYieldsToABusyReaderOnlyInProportionToItsOwnSteps() throws Exception {
        copy(withBusyReader(), Duration.ofMillis(1));
    }

    @Test
    @Timeout(30)
    void aCopyDoesNotYieldToTheReaderOfAnotherVolume() throws Exception {
        var _ = withBusyReader();
        copy(schedule.newShare(), Duration.ofSeconds(1));
    }
}
