package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.metadata.model.VolumeUsage;
import java.util.List;
import java.util.Optional;

/** The space of one volume and of each of its snapshots. */
public record VolumeSpaceReport(
        SpaceReport.SpaceUser volume, List<SpaceReport.SnapshotSpace> snapshots) implements Report {

    /**
     * Another report on the volume, with the space as one more field.
     *
     * @param space empty if the leader runs an earlier version
     */
    public record Appended(@JsonUnwrapped Report report, Optional<VolumeSpaceReport> space)
            implements Report {
        @Override
        public String text() {
            return report.text() + space.map(known -> "\n\nspace\n" + known.text()).orElse("");
        }
    }

    /** Converts the leader's figures. */
    public static VolumeSpaceReport of(VolumeUsage usage) {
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
