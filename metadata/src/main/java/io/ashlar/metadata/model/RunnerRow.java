package io.ashlar.metadata.model;

/**
 * A row of the runners table. A runner is a process that executes backup jobs, and its row exists
 * for as long as it has a session.
 *
 * @param id the key: a positive number chosen by the process
 * @param name the runner's name for display, which need not be unique
 * @param job the id of the job that it runs; 0 if it is idle
 */
public record RunnerRow(long id, String name, long job) {
    /** Returns a copy with this job, or 0 for none. */
    public RunnerRow withJob(long other) {
        return new RunnerRow(id, name, other);
    }
}
