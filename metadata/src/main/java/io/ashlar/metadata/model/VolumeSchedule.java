package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;

/** A key of the index from volumes to their snapshot schedules and backup schedules. */
public record VolumeSchedule(VolumeId volume, long schedule) {}
