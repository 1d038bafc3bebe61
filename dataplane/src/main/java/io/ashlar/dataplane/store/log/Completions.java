package io.ashlar.dataplane.store.log;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects a device's replies, and delivers all replies for the same executor as one task. Without
 * this batching, an event loop would be woken for each reply, would send one packet per reply, and
 * would compete with the device thread for the CPU.
 */
final class Completions {

    private static final Logger LOG = LoggerFactory.getLogger(Completions.class);

    private final Map<Executor, List<Runnable>> gathered = new LinkedHashMap<>();
    private volatile @Nullable Thread gatherer;

    /** Runs a reply on {@code at}, or batches it if this thread is gathering. Thread-safe. */
    void add(Executor at, Runnable answer) {
        if (Thread.currentThread().equals(gatherer)) {
            gathered.computeIfAbsent(at, _ -> new ArrayList<>()).add(answer);
        } else {
            at.execute(answer);
        }
    }

    /**
     * Batches this thread's replies until {@link #deliver}. Only one thread may gather at a time.
     */
    void gather() {
        gatherer = Thread.currentThread();
    }

    /** Delivers the batched replies in order, and stops gathering. */
    void deliver() {
        gatherer = null;
        gathered.forEach(
                (at, answers) -> run(() -> at.execute(() -> answers.forEach(Completions::run))));
        gathered.clear();
    }

    /** Isolates failures, so that one receiver cannot prevent the replies to others. */
    private static void run(Runnable answer) {
        try {
            answer.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("cannot deliver the result of a device request", e);
        }
    }
}
