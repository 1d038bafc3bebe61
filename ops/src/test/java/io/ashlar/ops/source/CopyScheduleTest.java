package io.ashlar.ops.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopyScheduleTest {
    private final CopySchedule schedule = new CopySchedule();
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(20)
    void aCopyDoesNotWaitForABusyReader(boolean ofSameVolume) throws Exception {
        CopySchedule.Share read = schedule.newShare();
        CountDownLatch started = new CountDownLatch(1);
        startHangingRead(read, started);
        started.await();
        CopySchedule.Share copied = ofSameVolume ? read : schedule.newShare();
        AtomicInteger pages = new AtomicInteger();

        for (int page = 0; page < 1000; page++) {
            copied.forCopy(pages::incrementAndGet);
        }

        assertEquals(1000, pages.get());
    }
}
