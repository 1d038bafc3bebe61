package io.ashlar.metadata.model;

import io.ashlar.common.value.Copy;

/**
 * The state of a backup job's current or last run. Times are in ms since 1970, on the leader's
 * clock.
 *
 * @param epoch a number that increases with each attempt to run the job; a runner's commands are
 *     accepted only if they carry the current value
 * @param runner the id of the runner process that is running the job now; 0 between runs
 * @param runnerName the name of the runner of the current or last run
 * @param requested whether the next run starts without waiting for its due time or a retry delay
 * @param createdMillis when the job was created
 * @param startedMillis when the current or last run started; 0 if the job has never run
 * @param succeededMillis when the last successful run started; 0 if no run has succeeded
 * @param failures the number of failed attempts since the last successful run; the job is retried
 *     while this is above 0
 * @param failure the error message of the last finished run; empty if it had no error
 */
public record JobState(
        long epoch,
        long runner,
        String runnerName,
        boolean requested,
        long createdMillis,
        long startedMillis,
        long succeededMillis,
        int failures,
        String failure) {
    /** Returns the state of a new job, whose first run starts at once. */
    public static JobState created(long atMillis) {
        return new JobState(0, 0, "", true, atMillis, 0, 0, 0, "");
    }

    /** Whether a runner has the job. */
    public boolean running() {
        return runner != 0;
    }

    /** Whether the run of this epoch is in progress. */
    public boolean runningIn(long runEpoch) {
        return running() && epoch == runEpoch;
    }

    /** Whether the run of this epoch was the last one, and has ended. */
    public boolean idleAfter(long runEpoch) {
        return !running() && epoch == runEpoch;
    }

    /** The time from which the age of the job's backups is counted. */
    public long currentAsOf() {
        return succeededMillis == 0 ? createdMillis : succeededMillis;
    }

    /** Returns a copy whose next run is due at once. */
    public JobState request() {
        return copy().with(JobState::requested, true).build();
    }

    /**
     * Returns the state of a run in the next epoch. Corrects timestamps that a wrong clock has put
     * in the future.
     */
    public JobState start(long runnerId, String name, long now) {
        return new JobState(
                epoch + 1,
                runnerId,
                name,
                false,
                Math.min(createdMillis, now),
                now,
                Math.min(succeededMillis, now),
                failures,
                failure);
    }

    /**
     * Returns the state after a run that stored all its backups.
     *
     * @param warning the message of an error that occurred after the backups were stored, such as a
     *     failed prune; empty if there was none
     */
    public JobState succeed(String warning) {
        return copy().with(JobState::runner, 0L)
                .with(JobState::succeededMillis, startedMillis)
                .with(JobState::failures, 0)
                .with(JobState::failure, warning)
                .build();
    }

    /** Returns the state after a run that must be retried. */
    public JobState fail(String reason) {
        return copy().with(JobState::runner, 0L)
                .with(JobState::failures, failures + 1)
                .with(JobState::failure, reason)
                .build();
    }

    /** Returns a copy with this later epoch. */
    public JobState inEpoch(long later) {
        return copy().with(JobState::epoch, later).build();
    }

    private Copy<JobState> copy() {
        return Copy.of(JobState.class, this);
    }
}
