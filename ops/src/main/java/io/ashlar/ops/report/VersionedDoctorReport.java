package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The output of {@code ashlar doctor}, with the fields of the first two components in one JSON
 * object.
 *
 * @param warnings risks that may be intended, and do not affect the exit code
 */
public record VersionedDoctorReport(
        @JsonUnwrapped DoctorReport doctor,
        @JsonUnwrapped ClusterVersions running,
        List<Warning> warnings)
        implements Report {

    @Override
    public String text() {
        return doctor.text()
                + warnings.stream()
                        .map(warning -> "\nwarning: " + warning.message())
                        .collect(Collectors.joining());
    }
}
