package io.ashlar.ops.source;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CopyScheduleTest {

    @Test
    void sourcesThatHangDoNotBlockTheReadsOfAnother() throws Exception {
        CopySchedule schedule = new CopySchedule();
        Semaphore hang = new Semaphore(0);
        int sources = 8;
        int reads = 32;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < sources; i++) {
                    CountDownLatch started = new CountDownLatch(1);
                    CopySchedule.Share share = schedule.newShare();
                    for (int read = 0; read < reads; read++) {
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
                    assertTrue(started.await(30, TimeUnit.SECONDS), "source " + i + " waits");
                }
            } finally {
                hang.release(sources * reads);
            }
        }
    }
}
