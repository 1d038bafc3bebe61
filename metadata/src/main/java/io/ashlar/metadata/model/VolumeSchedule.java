package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;

/** A key of the index from volumes to their snapshot schedules and backup schedules. */
public record VolumeSchedule(VolumeId volume, long schedule) implements Comparable<VolumeSchedule> {

    @Override
    public int compareTo(VolumeSchedule other) {
        int order = volume.compareTo(other.volume);
        return order != 0 ? order : Long.compare(schedule, other.schedule);
    }
}
