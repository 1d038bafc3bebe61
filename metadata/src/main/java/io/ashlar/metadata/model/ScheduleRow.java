package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import java.util.List;

/**
 * A row of the table schedules: of which volumes snapshots are taken again and again.
 *
 * @param id the key
 * @param volumes shown at one instant, in the order in which they were named
 * @param every from one snapshot to the next; a volume has one schedule of a period
 * @param atSeconds after midnight UTC, where the rhythm begins
 * @param keep so many of each volume; older ones end
 * @param lastMillis the moment of the rhythm for which some were planned last, in ms since 1970
 * @param failure why the last could not be taken; empty if they were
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

    /** The last moment of the rhythm, at a time in ms since 1970. */
    public long moment(long now) {
        return recurrence().latest(now);
    }

    /** The next one after that. */
    public long next(long now) {
        return recurrence().next(now);
    }

    private Recurrence recurrence() {
        return new Recurrence(every, atSeconds);
    }

    /**
     * Whether snapshots are to be planned. One that was missed is made up for, and no more. What
     * lies far ahead was written by a clock that was wrong.
     */
    public boolean due(long now) {
        return recurrence().due(lastMillis, now);
    }

    /** The same new schedule with another id. */
    public ScheduleRow withId(long other) {
        return new ScheduleRow(other, volumes, every, atSeconds, keep, lastMillis, failure);
    }

    /** The same after snapshots for a moment were planned, or could not be. */
    public ScheduleRow at(long moment) {
        return new ScheduleRow(id, volumes, every, atSeconds, keep, moment, failure);
    }

    /** The same after its snapshots could not be taken, or were: then the reason is empty. */
    public ScheduleRow with(String reason) {
        return new ScheduleRow(id, volumes, every, atSeconds, keep, lastMillis, reason);
    }

    /** The same without a volume that is no more. */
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
}
