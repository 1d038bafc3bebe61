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
 * Hands answers to the threads that wait for them: those that were gathered in one task for each. A
 * thread that is woken by the first of many would send a packet for each, and take the core from
 * the device meanwhile.
 */
final class Completions {

    private static final Logger LOG = LoggerFactory.getLogger(Completions.class);

    private final Map<Executor, List<Runnable>> gathered = new LinkedHashMap<>();
    private volatile @Nullable Thread gatherer;

    /** Has {@code at} run an answer; from any thread. */
    void add(Executor at, Runnable answer) {
        if (Thread.currentThread().equals(gatherer)) {
            gathered.computeIfAbsent(at, _ -> new ArrayList<>()).add(answer);
        } else {
            at.execute(answer);
        }
    }

    /** This thread's answers wait until it calls {@link #deliver}; one thread at a time. */
    void gather() {
        gatherer = Thread.currentThread();
    }

    /** Hands them over in their order, and gathers no more. */
    void deliver() {
        gatherer = null;
        gathered.forEach(
                (at, answers) -> run(() -> at.execute(() -> answers.forEach(Completions::run))));
        gathered.clear();
    }

    /** One receiver's fault must not cost the others their answers. */
    private static void run(Runnable answer) {
        try {
            answer.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.error("cannot deliver the result of a device request", e);
        }
    }
}
