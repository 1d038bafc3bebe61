package io.ashlar.metadata.model;

/**
 * A row of the table runners: a process that has a session. The row ends with the session.
 *
 * @param id the key, drawn by the process; above 0
 * @param name for people; need not be unique
 * @param job id of the job that it runs; 0 if it is idle
 */
public record RunnerRow(long id, String name, long job) {
    /** The same runner with another job, or with 0 for none. */
    public RunnerRow withJob(long other) {
        return new RunnerRow(id, name, other);
    }
}
