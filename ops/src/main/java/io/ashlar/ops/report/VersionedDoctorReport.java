package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.api.Internal;

/** The output of {@code ashlar doctor}, with the fields of both components in one JSON object. */
@Internal
public record VersionedDoctorReport(
        @JsonUnwrapped DoctorReport doctor, @JsonUnwrapped ClusterVersions running)
        implements Report {

    @Override
    public String text() {
        return doctor.text();
    }
}
