package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.api.Internal;

/** The output of {@code ashlar status}, with the fields of all components in one JSON object. */
@Internal
public record VersionedStatusReport(
        @JsonUnwrapped StatusReport status,
        @JsonUnwrapped OutagesReport outages,
        @JsonUnwrapped ClusterVersions running)
        implements Report {

    @Override
    public String text() {
        return status.summary()
                + outages.text()
                + "\nversion   "
                + running.text()
                + Warning.text(status.problems());
    }
}
