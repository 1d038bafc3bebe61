package io.ashlar.ops.cluster;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Optional;

/** The space of one volume and of each of its snapshots. */
public record VolumeSpaceReport(
        SpaceReport.SpaceUser volume, List<SpaceReport.SnapshotSpace> snapshots) implements Report {

    /** Asks the leader for the space of a volume, if it exists. */
    public static Optional<VolumeSpaceReport> ask(MetadataClient metadata, VolumeId volume) {
        return SpaceQueries.volumes(metadata, List.of(volume)).stream()
                .findFirst()
                .map(VolumeSpaceReport::of);
    }

    private static VolumeSpaceReport of(VolumeUsage usage) {
        return new VolumeSpaceReport(
                SpaceReport.SpaceUser.of(usage),
                usage.snapshots().stream().map(SpaceReport.SnapshotSpace::of).toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("OF", "DATA", "USED", "BY SNAPSHOTS", "FREES");
        table.row(
                volume.name(),
                SpaceReport.size(volume.dataBytes()),
                SpaceReport.size(volume.usedBytes()),
                SpaceReport.size(volume.snapshotBytes()),
                SpaceReport.size(volume.freesBytes()));
        for (SpaceReport.SnapshotSpace row : snapshots) {
            table.row(
                    "@" + row.name() + (row.deleted() ? " (deleted)" : ""),
                    SpaceReport.size(row.dataBytes()),
                    "",
                    "",
                    SpaceReport.size(row.freesBytes()));
        }
        return table + SpaceReport.compression(List.of(volume));
    }
}
