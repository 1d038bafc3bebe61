package io.ashlar.metadata.model.replication.settings;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot schedule, as far as it concerns a replication group. Clusters exchange it as JSON, so
 * the components are part of the API.
 *
 * @param volumes indexes in the group, in ascending order
 */
public record MemberSchedule(
        List<Integer> volumes,
        long everySeconds,
        long atSeconds,
        int keep,
        Optional<ScheduleCalendar> calendar) {
    /** Copies the list. */
    public MemberSchedule {
        volumes = List.copyOf(volumes);
    }

    public static MemberSchedule of(List<Integer> volumes, ScheduleSettings settings) {
        Recurrence times = settings.recurrence();
        return new MemberSchedule(
                volumes,
                times.every().seconds(),
                times.atSeconds(),
                settings.keep(),
                settings.calendar());
    }

    /** Whether a cluster can have only one of the two. */
    public boolean excludes(MemberSchedule other) {
        return everySeconds == other.everySeconds && !Collections.disjoint(volumes, other.volumes);
    }

    public ScheduleSettings settings() {
        return ScheduleSettings.ofSnapshots(
                        new Recurrence(new Period(everySeconds), atSeconds), keep)
                .with(calendar);
    }
}
