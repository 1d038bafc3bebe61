package io.ashlar.ops.snapshot;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.report.TextTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A list of snapshots, grouped by volume and oldest first. */
public record SnapshotsReport(List<Snapshot> snapshots) implements Report {

    /**
     * One snapshot. The components are also fields of the API.
     *
     * @param volume the name of its volume
     * @param name the snapshot's name
     * @param size the size of the volume in bytes when the snapshot was taken
     * @param at the time when it was requested, by the requester's clock
     * @param age its age in seconds, by the local clock
     * @param state {@code planned} while it is pending, and {@code taken} once it is complete
     * @param group the id shared by snapshots of several volumes at one instant; 0 for a single
     *     snapshot
     * @param schedule the id of the snapshot schedule or backup schedule that created it; 0 if it
     *     was created manually
     */
    public record Snapshot(
            String volume,
            String name,
            long id,
            long size,
            @TextForm(time = true) String at,
            @JsonPropertyDescription("In seconds.") long age,
            @TextForm(values = {"planned", "taken"}) String state,
            @JsonPropertyDescription("The id of its group; 0 if it was taken alone.") long group,
            @JsonPropertyDescription("The id of the schedule that took it; 0 for none.")
                    long schedule,
            @JsonPropertyDescription(
                            "`file-system` if the volume was frozen for it, and `application` if its hook had run too.")
                    @TextForm(values = {"crash", "file-system", "application"})
                    String consistency) {

        /** Describes a snapshot at the time {@code now}. */
        public static Snapshot of(String volume, SnapshotRow row, Instant now) {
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
                    row.schedule(),
                    row.consistency().text());
        }
    }

    /** Lists the snapshots of one volume. */
    public static SnapshotsReport of(VolumeView view, Instant now) {
        return of(Map.of(view.volume().id(), view.volume().name()), view.namedSnapshots(), now);
    }

    /**
     * Lists the snapshots of the named volumes. Rows of other volumes, such as deleted ones, are
     * skipped.
     */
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
        TextTable table = new TextTable("SNAPSHOT", "SIZE", "AGE", "STATE", "GROUP", "CONSISTENCY");
        for (Snapshot s : snapshots) {
            table.row(
                    new SnapshotName(s.volume, s.name),
                    new ByteSize(s.size),
                    age(s.age),
                    s.state,
                    s.group == 0 ? "" : s.group,
                    s.consistency);
        }
        return table.toString();
    }

    /** Formats an age in the largest unit that gives a value of at least two. */
    public static String age(long seconds) {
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
