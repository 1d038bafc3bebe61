package io.ashlar.ops.snapshot;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.ops.cluster.SpaceReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The output of {@code ashlar snapshot list}: a {@link SnapshotsReport} with the space of each
 * snapshot.
 */
public record SizedSnapshotsReport(List<Row> snapshots) implements Report {

    /** One snapshot, with the figures of {@link SpaceReport.SnapshotSpace}. */
    public record Row(
            @JsonUnwrapped SnapshotsReport.Snapshot snapshot,
            Optional<Long> dataBytes,
            Optional<Long> freesBytes) {}

    /** Adds the figures to a list. Those of other snapshots are unknown. */
    public static SizedSnapshotsReport of(SnapshotsReport list, List<VolumeUsage> volumes) {
        Map<Long, VolumeUsage.SnapshotBytes> known = new HashMap<>();
        volumes.stream()
                .flatMap(volume -> volume.snapshots().stream())
                .forEach(row -> row.bytes().ifPresent(bytes -> known.put(row.id().value(), bytes)));
        return new SizedSnapshotsReport(
                list.snapshots().stream()
                        .map(row -> {
                            Optional<VolumeUsage.SnapshotBytes> bytes =
                                    Optional.ofNullable(known.get(row.id()));
                            return new Row(
                                    row,
                                    bytes.map(VolumeUsage.SnapshotBytes::data),
                                    bytes.map(VolumeUsage.SnapshotBytes::frees));
                        })
                        .toList());
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable(
                        "SNAPSHOT",
                        "SIZE",
                        "AGE",
                        "STATE",
                        "GROUP",
                        "DATA",
                        "FREES",
                        "CONSISTENCY");
        for (Row row : snapshots) {
            SnapshotsReport.Snapshot s = row.snapshot;
            table.row(
                    new SnapshotName(s.volume(), s.name()),
                    new ByteSize(s.size()),
                    SnapshotsReport.age(s.age()),
                    s.state(),
                    s.group() == 0 ? "" : s.group(),
                    SpaceReport.size(row.dataBytes),
                    SpaceReport.size(row.freesBytes),
                    s.consistency());
        }
        return table.toString();
    }
}
