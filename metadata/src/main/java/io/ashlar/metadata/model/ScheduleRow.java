package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import java.util.List;

/**
 * A schedule that takes snapshots, as a row of the schedules table.
 *
 * @param lastMillis the last due time that was handled, in ms since 1970
 */
public record ScheduleRow(
        long id, List<VolumeId> volumes, ScheduleSettings settings, long lastMillis, String failure)
        implements Schedule {

    /** Copies the list. */
    public ScheduleRow {
        volumes = List.copyOf(volumes);
    }

    @Override
    public ScheduleRow with(long newId, List<VolumeId> newVolumes, ScheduleSettings newSettings) {
        return new ScheduleRow(newId, newVolumes, newSettings, lastMillis, failure);
    }

    /** Returns a copy with this failure reason, which is empty after a success. */
    public ScheduleRow with(String reason) {
        return new ScheduleRow(id, volumes, settings, lastMillis, reason);
    }

    /** Returns a copy in which this due time has been handled, successfully or not. */
    public ScheduleRow at(long moment) {
        return new ScheduleRow(id, volumes, settings, moment, failure);
    }

    public Period every() {
        return recurrence().every();
    }

    /** Returns the number of snapshots to keep for each volume. */
    public int keep() {
        return settings.keep();
    }
}
