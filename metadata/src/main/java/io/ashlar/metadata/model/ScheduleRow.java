package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * A row of the schedules table. A schedule takes snapshots of volumes periodically.
 *
 * @param id the key
 * @param volumes the volumes to snapshot at the same instant, in the order in which they were given
 * @param every the period; a volume has at most one schedule for each period
 * @param atSeconds the time of day of one run, in seconds after midnight UTC; the other runs are
 *     whole periods away from it
 * @param keep the number of snapshots to keep for each volume; older ones are deleted
 * @param lastMillis the last due time that was handled, in ms since 1970
 * @param failure why the last snapshots could not be taken; empty if they were taken
 */
public record ScheduleRow(
        long id,
        List<VolumeId> volumes,
        Period every,
        long atSeconds,
        int keep,
        long lastMillis,
        String failure) {

    /** Copies the list. */
    public ScheduleRow {
        volumes = List.copyOf(volumes);
    }

    /** Whether another schedule has the same period and one of the volumes. */
    public boolean excludes(ScheduleRow other) {
        return other.id != id
                && other.every.equals(every)
                && other.volumes.stream().anyMatch(volumes::contains);
    }

    /** Returns the latest due time that is not after {@code now}. Times are in ms since 1970. */
    public long moment(long now) {
        return recurrence().latest(now);
    }

    /** Returns the first due time after {@code now}. */
    public long next(long now) {
        return recurrence().next(now);
    }

    public Recurrence recurrence() {
        return new Recurrence(every, atSeconds);
    }

    /**
     * Whether snapshots are due. If several due times were missed, only one snapshot is taken. A
     * {@code lastMillis} far in the future came from a wrong clock, and is ignored.
     */
    public boolean due(long now) {
        return recurrence().due(lastMillis, now);
    }

    /** Returns a copy with this id. */
    public ScheduleRow withId(long other) {
        return new ScheduleRow(other, volumes, every, atSeconds, keep, lastMillis, failure);
    }

    /** Returns a copy in which this due time has been handled, successfully or not. */
    public ScheduleRow at(long moment) {
        return new ScheduleRow(id, volumes, every, atSeconds, keep, moment, failure);
    }

    /** Returns a copy with this failure reason, which is empty after a success. */
    public ScheduleRow with(String reason) {
        return new ScheduleRow(id, volumes, every, atSeconds, keep, lastMillis, reason);
    }

    /** Returns a copy without this volume. */
    public ScheduleRow without(VolumeId volume) {
        return new ScheduleRow(
                id,
                volumes.stream().filter(v -> !v.equals(volume)).toList(),
                every,
                atSeconds,
                keep,
                lastMillis,
                failure);
    }

    /** Returns a copy with one more volume. */
    public ScheduleRow including(VolumeId volume) {
        return new ScheduleRow(
                id,
                Stream.concat(volumes.stream(), Stream.of(volume)).toList(),
                every,
                atSeconds,
                keep,
                lastMillis,
                failure);
    }
}
