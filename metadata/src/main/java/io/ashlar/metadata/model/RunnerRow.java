package io.ashlar.metadata.model;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A row of the runners table. A runner is a process that executes backup jobs, and its row exists
 * for as long as it has a session.
 *
 * @param id the key: a positive number chosen by the process
 * @param name the runner's name for display, which need not be unique
 * @param job the id of the job that it runs; 0 if it is idle
 */
public record RunnerRow(long id, String name, long job) {

    /** After this time, a run no longer makes other jobs wait. */
    public static final Duration LONG_RUN = Duration.ofMinutes(10);

    /**
     * Returns the id of the other session that a runner may have. A runner opens a second session
     * while its run waits for a store, so that it can take a job for another store, and during a
     * {@linkplain #LONG_RUN long run}.
     */
    public static long partnerOf(long id) {
        return id ^ (1L << 52);
    }

    /** Returns one row for each process. Of a runner's two sessions, it prefers one with a job. */
    public static List<RunnerRow> processes(List<RunnerRow> sessions) {
        Map<Long, RunnerRow> processes = new LinkedHashMap<>();
        for (RunnerRow row : sessions) {
            processes.merge(
                    Math.min(row.id, partnerOf(row.id)),
                    row,
                    (first, second) -> first.job != 0 ? first : second);
        }
        return List.copyOf(processes.values());
    }

    /** Returns a copy with this job, or 0 for none. */
    public RunnerRow withJob(long other) {
        return new RunnerRow(id, name, other);
    }
}
