package io.ashlar.metadata.model;

/**
 * A snapshot schedule or a backup schedule, as it applies to one of its volumes.
 *
 * @param derived whether a selector has set it
 * @param shared whether it also has other volumes
 * @param restricted whether only an administrator may change it
 */
public record AppliedSchedule(
        ScheduleSettings settings, boolean derived, boolean shared, boolean restricted) {}
