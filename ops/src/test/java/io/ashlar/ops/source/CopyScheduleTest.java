package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.Await;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class CopyScheduleTest {

    @Test
    void sourcesThatHangDoNotBlockTheReadsOfAnother() throws Exception {
        CopySchedule schedule = new CopySchedule();
        Semaphore hang = new Semaphore(0);
        int sources = 8;
        int reads = 32;
        Set<Integer> started = ConcurrentHashMap.newKeySet();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < sources; i++) {
                    int source = i;
                    CopySchedule.Share share = schedule.newShare();
                    for (int read = 0; read < reads; read++) {
                        var _ =
                                threads.submit(() -> {
                                    share.forClient(
                                            Blocks.PER_PAGE,
                                            () -> {
                                                started.add(source);
                                                hang.acquireUninterruptibly();
                                            });
                                    return true;
                                });
                    }
                    Await.until(
                            "a read of source " + i + " runs", 30, () -> started.contains(source));
                }
            } finally {
                hang.release(sources * reads);
            }
        }
    }
}
