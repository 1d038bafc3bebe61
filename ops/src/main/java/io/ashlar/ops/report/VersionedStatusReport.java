package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.Optional;

/** The output of {@code ashlar status}, with the fields of all components in one JSON object. */
public record VersionedStatusReport(
        @JsonUnwrapped StatusReport status,
        @JsonUnwrapped OutagesReport outages,
        @JsonUnwrapped ClusterVersions running,
        Optional<ReplicationReport.Summary> replication)
        implements Report {

    @Override
    public String text() {
        return status.summary()
                + outages.text()
                + replication.map(ReplicationReport.Summary::text).orElse("")
                + "\nversion   "
                + running.text()
                + Warning.text(status.problems());
    }
}
