package io.ashlar.ops.health;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.ops.machine.ClusterVersions;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.Warning;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of {@code ashlar doctor}.
 *
 * @param checked the names of the checks that ran
 * @param problems the warnings, each with its remedy. Their kinds are disk, port, server, version,
 *     limit, clock, certificate, metadata, and those of {@link StatusReport}.
 * @param warnings risks that may be intended, and do not affect the exit code
 */
public record DoctorReport(
        List<String> checked,
        List<Warning> problems,
        @JsonUnwrapped ClusterVersions running,
        List<Warning> warnings)
        implements Report {

    @Override
    public String text() {
        String found =
                problems.isEmpty()
                        ? "no problems found; checked " + String.join(", ", checked)
                        : problems.stream().map(Warning::message).collect(Collectors.joining("\n"));
        return found + Warning.text(warnings);
    }
}
