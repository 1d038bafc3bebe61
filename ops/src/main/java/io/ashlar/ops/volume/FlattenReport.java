package io.ashlar.ops.volume;

import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Report;
import java.util.List;

/**
 * The result of {@code volume flatten}.
 *
 * @param flattened whether the volume has no parent any more; false while the copy runs
 * @param dependentSnapshots the volume's snapshots that still read from the parent
 */
public record FlattenReport(String volume, boolean flattened, List<String> dependentSnapshots)
        implements Report {

    /** Builds the report from the volume's rows. */
    public static FlattenReport of(VolumeView view) {
        return new FlattenReport(
                view.volume().name(),
                view.volume().origin().isEmpty(),
                view.namedSnapshots().stream()
                        .filter(row -> row.origin().isPresent())
                        .map(SnapshotRow::name)
                        .toList());
    }

    @Override
    public String text() {
        return (flattened
                        ? "volume '%s' does not depend on a parent snapshot".formatted(volume)
                        : "volume '%s' is being flattened".formatted(volume))
                + (dependentSnapshots.isEmpty()
                        ? ""
                        : "\nits earlier snapshots keep the parent until they are deleted: "
                                + String.join(", ", dependentSnapshots));
    }
}
