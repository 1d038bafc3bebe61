package io.ashlar.ops.runner;

import io.ashlar.ops.backup.SharedStores;
import java.time.Duration;

/** Steps a runner's {@link DrillSession}. Thread-safe. */
final class Drills {
    private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    /** The search reads all drills, so a runner pauses this many times as long as it took. */
    private static final int PAUSE_FACTOR = 20;

    private final StepLoop loop = new StepLoop("restore drills", this::step);
    private final DrillSession session;

    Drills(long runner, BackupJob.Context context, SharedStores stores) {
        this.session =
                new DrillSession(
                        runner,
                        context.metadata(),
                        (drill, job) -> new DrillJob(drill, job, context, stores),
                        loop::wake);
    }

    void start() {
        loop.start();
    }

    /** Requests a step now, because a drill may have become due. */
    void wake() {
        loop.wake();
    }

    private Duration step() {
        long startNanos = System.nanoTime();
        return session.step()
                ? Duration.ZERO
                : Duration.ofNanos(
                        Math.clamp(
                                PAUSE_FACTOR * (System.nanoTime() - startNanos),
                                SHORTEST_PAUSE.toNanos(),
                                LONGEST_PAUSE.toNanos()));
    }

    /** Cancels the current drill, and waits up to {@code limit} for its end. */
    void close(Duration limit) throws InterruptedException {
        loop.close();
        session.end(limit);
    }
}
