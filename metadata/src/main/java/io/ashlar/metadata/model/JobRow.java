package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A row of the jobs table. A job periodically backs up snapshots of volumes. Each run is executed
 * by a separate process, called a runner.
 *
 * @param id the key; each snapshot that the job creates has this id in its {@code schedule} field
 * @param volumes the volumes to snapshot at the same instant, in the order in which they were given
 * @param recurrence the times at which runs are due
 * @param task the backup settings for each run
 * @param state the state of the current or last run
 */
public record JobRow(
        long id, List<VolumeId> volumes, Recurrence recurrence, BackupTask task, JobState state) {
    /** Copies the list. */
    public JobRow {
        volumes = List.copyOf(volumes);
    }

    /** Whether another job backs up one of these volumes to the same store. */
    public boolean excludes(JobRow other) {
        return other.id != id
                && other.task.store().equals(task.store())
                && other.volumes.stream().anyMatch(volumes::contains);
    }

    /**
     * Whether the job is overdue: two periods and a minute have passed since its last successful
     * run took its snapshots. For a job that has never succeeded, the time counts from its
     * creation.
     *
     * @param now the time in ms since 1970
     */
    public boolean overdue(long now) {
        return now - state.currentAsOf()
                > 2 * recurrence.millis() + Duration.ofMinutes(1).toMillis();
    }

    /** Returns a copy with this id. */
    public JobRow withId(long other) {
        return new JobRow(other, volumes, recurrence, task, state);
    }

    /** Returns a copy with this state. */
    public JobRow with(JobState next) {
        return new JobRow(id, volumes, recurrence, task, next);
    }

    /** Returns a copy without this volume. */
    public JobRow without(VolumeId volume) {
        return new JobRow(
                id,
                volumes.stream().filter(v -> !v.equals(volume)).toList(),
                recurrence,
                task,
                state);
    }

    /** Returns a copy with one more volume. */
    public JobRow including(VolumeId volume) {
        return new JobRow(
                id,
                Stream.concat(volumes.stream(), Stream.of(volume)).toList(),
                recurrence,
                task,
                state);
    }
}
