package io.ashlar.metadata.model;

/**
 * The current or last run of a job. Times are in ms since 1970, by the leader's clock.
 *
 * @param epoch counts attempts; a runner's commands apply only while it is unchanged
 * @param runner id of the runner that has the job now; 0 between runs
 * @param runnerName name of the runner of the current or last run
 * @param requested whether the next run starts without waiting for its due time or a retry delay
 * @param createdMillis when the job was created
 * @param startedMillis when the current or last run started; 0 before the first
 * @param succeededMillis when the last successful run started; 0 before the first
 * @param failures attempts since then that failed; the job is retried while this is above 0
 * @param failure what went wrong in the last run that ended; empty if nothing did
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
    /** Of a new job, whose first run starts at once. */
    public static JobState created(long atMillis) {
        return new JobState(0, 0, "", true, atMillis, 0, 0, 0, "");
    }

    /** Whether a runner has the job. */
    public boolean running() {
        return runner != 0;
    }

    /** Whether the run of this epoch has not ended. */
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

    /** With the next run due at once. */
    public JobState request() {
        return new JobState(
                epoch,
                runner,
                runnerName,
                true,
                createdMillis,
                startedMillis,
                succeededMillis,
                failures,
                failure);
    }

    /** In the next epoch. Corrects times that a wrong clock has put into the future. */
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
     * After a run that stored all its backups.
     *
     * @param warning what failed afterwards; empty if nothing did
     */
    public JobState succeed(String warning) {
        return new JobState(
                epoch,
                0,
                runnerName,
                requested,
                createdMillis,
                startedMillis,
                startedMillis,
                0,
                warning);
    }

    /** After a run that has to be repeated. */
    public JobState fail(String reason) {
        return new JobState(
                epoch,
                0,
                runnerName,
                requested,
                createdMillis,
                startedMillis,
                succeededMillis,
                failures + 1,
                reason);
    }

    /** The same in a later epoch. */
    public JobState inEpoch(long later) {
        return new JobState(
                later,
                runner,
                runnerName,
                requested,
                createdMillis,
                startedMillis,
                succeededMillis,
                failures,
                failure);
    }
}
