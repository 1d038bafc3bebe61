package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.backup.SharedStores;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that steps a runner's {@link DrillSession}. It is not the heartbeat thread, because
 * the search for a due drill may wait behind other long queries. Thread-safe.
 */
final class Drills {
    private static final Logger LOG = LoggerFactory.getLogger(Drills.class);
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    /** The search reads all drills, so a runner pauses this many times as long as it took. */
    private static final int PAUSE_FACTOR = 20;

    private final Semaphore wake = new Semaphore(0);
    private final DrillSession session;
    private final Thread thread = Thread.ofPlatform().daemon().name("drills").unstarted(this::loop);
    private volatile boolean closed;

    Drills(long runner, BackupJob.Context context, SharedStores stores) {
        this.session =
                new DrillSession(
                        runner,
                        context.metadata(),
                        (drill, job) -> new DrillJob(drill, job, context, stores),
                        wake::release);
    }

    void start() {
        thread.start();
    }

    /** Requests a step now, because a drill may have become due. */
    void wake() {
        wake.release();
    }

    private void loop() {
        String logged = "";
        while (!closed) {
            long startNanos = System.nanoTime();
            try {
                if (session.step()) {
                    continue;
                }
                logged = "";
            } catch (RuntimeException | OutOfMemoryError e) { // must not end the thread
                if (!closed && !isExpected(e) && !e.toString().equals(logged)) {
                    logged = e.toString();
                    LOG.warn("restore drills are waiting: {}", logged);
                }
            }
            await(
                    Math.clamp(
                            PAUSE_FACTOR * (System.nanoTime() - startNanos),
                            SHORTEST_PAUSE.toNanos(),
                            LONGEST_PAUSE.toNanos()));
        }
    }

    /** The heartbeat thread logs an outage, and a leader of an earlier release has no drills. */
    private static boolean isExpected(Throwable failure) {
        return failure instanceof StorageException e
                && Set.of(ErrorCode.UNAVAILABLE, ErrorCode.WRONG_VERSION, ErrorCode.FENCED)
                        .contains(e.code());
    }

    private void await(long nanos) {
        try {
            boolean _ = wake.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            wake.drainPermits();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // only close() interrupts
        }
    }

    /** Cancels the current drill, and waits up to {@code limit} for its end. */
    void close(Duration limit) throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join();
        session.end(limit);
    }
}
