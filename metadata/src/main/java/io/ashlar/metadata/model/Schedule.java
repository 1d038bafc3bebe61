package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * A schedule: periodic work on some volumes, and the state of its runs. Each kind of task has a
 * table of its own, and all take their ids from one counter.
 *
 * <p>The calendar and the drill period are stored in further tables, so the rows of tables and
 * answers lack them. {@code VolumeSchedules.settings} adds them in the metadata group, and a client
 * reads them with queries of their own.
 */
public sealed interface Schedule permits ScheduleRow, JobRow {

    /** Returns a schedule that has never run; {@code atMillis} is in ms since 1970. */
    static Schedule created(
            long id, List<VolumeId> volumes, ScheduleSettings settings, long atMillis) {
        return switch (settings.kind()) {
            case SNAPSHOT -> new ScheduleRow(id, volumes, settings, 0, "");
            case BACKUP -> new JobRow(id, volumes, settings, JobState.created(atMillis));
        };
    }

    /** The key. Each snapshot that the schedule takes has it in its {@code schedule} field. */
    long id();

    /** The volumes to capture at the same instant, in the order in which they were given. */
    List<VolumeId> volumes();

    ScheduleSettings settings();

    /** The error of the last run; empty if it had none. */
    String failure();

    /** Returns a schedule of the same kind whose runs have the same state. */
    Schedule with(long id, List<VolumeId> volumes, ScheduleSettings settings);

    default Schedule with(ScheduleSettings other) {
        return with(id(), volumes(), other);
    }

    default Schedule withId(long other) {
        return with(other, volumes(), settings());
    }

    default Schedule including(VolumeId volume) {
        return with(
                id(), Stream.concat(volumes().stream(), Stream.of(volume)).toList(), settings());
    }

    default Schedule without(VolumeId volume) {
        return with(
                id(), volumes().stream().filter(each -> !each.equals(volume)).toList(), settings());
    }

    default Recurrence recurrence() {
        return settings().recurrence();
    }
}
