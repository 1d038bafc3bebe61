package io.ashlar.ops.health;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.ops.machine.ClusterVersions;
import io.ashlar.ops.replication.ReplicationReport;
import io.ashlar.ops.report.Report;
import java.util.Optional;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The output of {@code ashlar status}, with the fields of all components in one JSON object. */
public record VersionedStatusReport(
        @JsonUnwrapped StatusReport status,
        @JsonUnwrapped OutagesReport outages,
        @JsonUnwrapped ClusterVersions running,
        @JsonSerialize(using = ToStringSerializer.class) ClusterVersion clusterVersion,
        Optional<ReplicationReport.Summary> replication)
        implements Report {

    /** Whether the last upgrade can no longer be rolled back. */
    @JsonProperty
    public boolean finalized() {
        return clusterVersion == ClusterVersion.LATEST;
    }

    @Override
    public String text() {
        return status.summary()
                + outages.text()
                + replication.map(ReplicationReport.Summary::text).orElse("")
                + "\nversion   "
                + running.text()
                + rollback()
                + status.warnings();
    }

    private String rollback() {
        return finalized()
                ? ""
                : "\nupgrade   not finalized: it can be rolled back to %s, and new features wait for 'ashlar cluster finalize'"
                        .formatted(clusterVersion);
    }
}
