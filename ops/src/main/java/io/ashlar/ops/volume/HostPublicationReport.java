package io.ashlar.ops.volume;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.Report;
import java.util.Optional;

/**
 * A publication to an NVMe host.
 *
 * @param requireAuth whether every server admits the host only after it has authenticated
 */
public record HostPublicationReport(@JsonUnwrapped NvmeReport target, boolean requireAuth)
        implements Report {

    /** Describes a publication of this volume or of one of its snapshots. */
    public static HostPublicationReport of(NvmeReport target, VolumeView view) {
        Optional<String> snapshot = SnapshotName.of(target.name()).map(SnapshotName::snapshot);
        Publications list =
                view.namedSnapshots().stream()
                        .filter(row -> snapshot.equals(Optional.of(row.name())))
                        .map(SnapshotRow::publications)
                        .findFirst()
                        .orElse(view.volume().publications());
        return new HostPublicationReport(target, list.requiresAuthentication(target.host()));
    }

    @Override
    public String text() {
        return requireAuth
                ? target.text()
                        + "\n\nThe host must authenticate: add --dhchap-secret SECRET to these commands. A server refuses it\nunless its --nvme-secrets has a line for it."
                : target.text();
    }
}
