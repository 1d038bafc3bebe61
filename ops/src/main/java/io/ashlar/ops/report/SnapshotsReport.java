package io.ashlar.ops.report;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Snapshots, those of a volume together and the oldest first. */
public record SnapshotsReport(List<Snapshot> snapshots) implements Report {

    /**
     * One of them.
     *
     * @param volume the name of its volume
     * @param name its own
     * @param size in bytes, of the volume at that time
     * @param at when it was asked for, by the clock of who did
     * @param age in seconds, by the clock here
     * @param state {@code taken}, or {@code planned} until it is
     * @param group the same number for snapshots that show several volumes at one instant; 0 for
     *     one that was taken alone
     * @param schedule which made it, as in {@code ashlar snapshot schedules} or {@code ashlar
     *     backup schedules}; 0 if somebody did
     */
    public record Snapshot(
            String volume,
            String name,
            long id,
            long size,
            String at,
            long age,
            String state,
            long group,
            long schedule) {

        private static Snapshot of(String volume, SnapshotRow row, Instant now) {
            Instant at = Instant.ofEpochMilli(row.atMillis());
            return new Snapshot(
                    volume,
                    row.name(),
                    row.id().value(),
                    row.sizeBytes(),
                    at.toString(),
                    Math.max(0, Duration.between(at, now).toSeconds()),
                    row.taken() ? "taken" : "planned",
                    row.group().map(group -> group.first().value()).orElse(0L),
                    row.schedule());
        }
    }

    /** Those of one volume. */
    public static SnapshotsReport of(VolumeView view, Instant now) {
        return of(Map.of(view.volume().id(), view.volume().name()), view.namedSnapshots(), now);
    }

    /** Those of the volumes with these names; another may have ended since they were read. */
    public static SnapshotsReport of(
            Map<VolumeId, String> names, List<SnapshotRow> rows, Instant now) {
        return new SnapshotsReport(
                rows.stream()
                        .flatMap(row ->
                                Stream.ofNullable(names.get(row.volume()))
                                        .map(volume -> Snapshot.of(volume, row, now)))
                        .toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("SNAPSHOT", "SIZE", "AGE", "STATE", "GROUP");
        for (Snapshot s : snapshots) {
            table.row(
                    new SnapshotName(s.volume, s.name),
                    new ByteSize(s.size),
                    age(s.age),
                    s.state,
                    s.group == 0 ? "" : s.group);
        }
        return table.toString();
    }

    /** In the largest unit of which there are at least two. */
    static String age(long seconds) {
        Duration age = Duration.ofSeconds(seconds);
        if (age.toDays() >= 2) {
            return age.toDays() + "d";
        }
        if (age.toHours() >= 2) {
            return age.toHours() + "h";
        }
        return age.toMinutes() >= 2 ? age.toMinutes() + "min" : seconds + "s";
    }
}
