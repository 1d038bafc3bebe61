package io.ashlar.ops.machine;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.cluster.SpaceReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.Optional;

/** The space of a pool of volumes, in bytes of data: raw bytes divided by the number of mirrors. */
public record CapacityReport(
        int mirrors,
        long volumes,
        @JsonPropertyDescription("The sum of `usedBytes` and `freeBytes`.")
                Optional<Long> usableBytes,
        @JsonPropertyDescription(
                        "What the volumes and their snapshots store. Absent while that is unknown.")
                Optional<Long> usedBytes,
        @JsonPropertyDescription(
                        "What can still be written, shared with all other volumes and regardless of quotas. Absent while no device has reported.")
                Optional<Long> freeBytes,
        @JsonPropertyDescription("The total size of the volumes.") long provisionedBytes)
        implements Report {
    @Override
    public String text() {
        return new TextTable("MIRRORS", "VOLUMES", "USABLE", "USED", "FREE", "PROVISIONED")
                .row(
                        mirrors,
                        volumes,
                        SpaceReport.size(usableBytes),
                        SpaceReport.size(usedBytes),
                        SpaceReport.size(freeBytes),
                        new ByteSize(provisionedBytes))
                .toString();
    }
}
