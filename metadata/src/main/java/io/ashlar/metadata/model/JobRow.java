package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.time.Duration;
import java.util.List;

/**
 * A row of the jobs table. A job is periodic work that runners do on snapshots of volumes.
 *
 * @param id the key; the job's snapshots have it as their {@code schedule}
 * @param volumes the volumes to snapshot at the same instant, in the order in which they were given
 * @param recurrence when runs are due
 * @param task the work of each run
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
     * Whether two periods and a minute have passed since the snapshots of the last successful run,
     * or since the job was created.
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
}
