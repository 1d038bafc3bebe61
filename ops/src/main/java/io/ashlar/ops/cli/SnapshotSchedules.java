package io.ashlar.ops.cli;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.ops.report.SchedulesReport;
import java.time.Instant;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Makes, shows and ends schedules of snapshots. */
final class SnapshotSchedules {

    private final Session session;

    SnapshotSchedules(Session session) {
        this.session = session;
    }

    /**
     * Parses a time of day.
     *
     * @throws IllegalArgumentException if it is none
     */
    static LocalTime time(String text) {
        try {
            return LocalTime.parse(text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is no time of day; write for example 02:30", e);
        }
    }

    SchedulesReport set(List<String> volumes, Period every, int keep, LocalTime at) {
        Command command = new Command.SetSchedule(volumes, every, at.toSecondOfDay(), keep);
        return report(session.submit(command, Answer.Schedules.class).schedules());
    }

    SchedulesReport list() {
        return report(all());
    }

    private List<ScheduleRow> all() {
        return session.ask(new Query.ListSchedules(), Answer.Schedules.class).schedules();
    }

    private SchedulesReport report(List<ScheduleRow> rows) {
        return SchedulesReport.of(names(), rows, Instant.now());
    }

    private Map<VolumeId, String> names() {
        return session.volumes(false).names();
    }

    /** Ends those of exactly these volumes, all or the one with a period. */
    void remove(List<String> volumes, Optional<Period> every, boolean snapshots) {
        Map<VolumeId, String> names = names();
        Set<String> wanted = new TreeSet<>(volumes);
        List<ScheduleRow> found =
                all().stream()
                        .filter(row -> every.isEmpty() || every.get().equals(row.every()))
                        .filter(row -> names(names, row).equals(wanted))
                        .toList();
        if (found.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "no schedule%s of %s alone: see 'ashlar snapshot schedules'"
                            .formatted(
                                    every.map(period -> " every " + period).orElse(""),
                                    String.join(",", volumes)));
        }
        for (ScheduleRow row : found) {
            session.submit(new Command.RemoveSchedule(row.id(), snapshots), Answer.Done.class);
        }
    }

    private static Set<String> names(Map<VolumeId, String> names, ScheduleRow row) {
        return row.volumes().stream()
                .map(id -> names.getOrDefault(id, ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
