package io.ashlar.ops.action.schedule;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.report.SnapshotSchedulesReport;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Sets, lists and removes snapshot schedules. */
public final class SnapshotSchedules {

    private final ClusterAccess cluster;

    public SnapshotSchedules(ClusterAccess cluster) {
        this.cluster = cluster;
    }

    /**
     * Parses a time of day.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static LocalTime time(String text) {
        try {
            return LocalTime.parse(text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a time of day; write for example 02:30", e);
        }
    }

    public SnapshotSchedulesReport set(List<String> volumes, ScheduleSettings settings) {
        Command command = new Command.SetSchedule(volumes, settings, 0);
        List<ScheduleRow> rows = cluster.submit(command, Answer.Schedules.class).schedules();
        Map<VolumeId, String> names = cluster.names(rows.getFirst().volumes());
        return SnapshotSchedulesReport.of(cluster, names, rows);
    }

    private List<ScheduleRow> all() {
        return cluster.ask(new Query.ListSchedules(), Answer.Schedules.class).schedules();
    }

    private Map<VolumeId, String> names() {
        return cluster.volumes(false).names();
    }

    /** Removes the schedules of exactly these volumes, or only the one with the given period. */
    public void remove(List<String> volumes, Optional<Period> every, boolean snapshots) {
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
                    "no schedule%s covers exactly the volumes %s: see 'ashlar snapshot schedules'"
                            .formatted(
                                    every.map(period -> " every " + period).orElse(""),
                                    String.join(",", volumes)));
        }
        for (ScheduleRow row : found) {
            cluster.submit(new Command.RemoveSchedule(row.id(), snapshots), Answer.Done.class);
        }
    }

    private static Set<String> names(Map<VolumeId, String> names, ScheduleRow row) {
        return row.volumes().stream()
                .map(id -> names.getOrDefault(id, ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
