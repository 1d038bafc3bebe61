package io.ashlar.ops.runner;

import io.ashlar.metadata.model.JobRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether a run of a scheduled backup also stores an export of the cluster's metadata (the
 * mapping tables). An export describes the whole cluster, so when several jobs share a store, only
 * one of them needs to write it. Thread-safe.
 */
final class TableExports {
    private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(15);

    private record Export(long job, long atNanos) {}

    private final Map<String, Export> last = new HashMap<>();
    private final RunnerClock clock;

    TableExports(RunnerClock clock) {
        this.clock = clock;
    }

    /**
     * Whether this job should store an export. It should not if another job stored one in the same
     * store recently: within half of this job's period, and at most 15 minutes ago.
     */
    synchronized boolean due(JobRow job) {
        long now = clock.nanos();
        last.values().removeIf(export -> now - export.atNanos >= LONGEST_INTERVAL.toNanos());
        Export export = last.get(job.task().store());
        return export == null
                || export.job == job.id()
                || now - export.atNanos
                        >= Duration.ofMillis(job.recurrence().millis() / 2).toNanos();
    }

    /** Records that this job has stored an export. */
    synchronized void stored(JobRow job) {
        last.put(job.task().store(), new Export(job.id(), clock.nanos()));
    }
}
