package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.time.Duration;
import java.util.List;

/**
 * A schedule that makes backups, as a row of the jobs table. A runner executes each run.
 *
 * @param state the state of the current or last run
 */
public record JobRow(long id, List<VolumeId> volumes, ScheduleSettings settings, JobState state)
        implements Schedule {
    /** Copies the list. */
    public JobRow {
        volumes = List.copyOf(volumes);
    }

    public BackupTask task() {
        return settings.backup().orElseThrow();
    }

    @Override
    public String failure() {
        return state.failure();
    }

    /**
     * Whether the job is overdue: two periods and a minute have passed since its last successful
     * run took its snapshots. For a job that has never succeeded, the time counts from its
     * creation.
     *
     * @param now the time in ms since 1970
     */
    public boolean overdue(long now) {
        return now > overdueAfterMillis();
    }

    /** The time after which the job is overdue, unless a run succeeds. */
    public long overdueAfterMillis() {
        return state.currentAsOf() + 2 * recurrence().millis() + Duration.ofMinutes(1).toMillis();
    }

    @Override
    public JobRow with(long newId, List<VolumeId> newVolumes, ScheduleSettings newSettings) {
        return new JobRow(newId, newVolumes, newSettings, state);
    }

    /** Returns a copy with this state. */
    public JobRow with(JobState next) {
        return new JobRow(id, volumes, settings, next);
    }
}
