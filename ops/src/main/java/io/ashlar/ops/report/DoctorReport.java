package io.ashlar.ops.report;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of {@code ashlar doctor}.
 *
 * @param checked the names of the checks that ran
 * @param problems the warnings, each with its remedy. Their kinds are disk, port, server, version,
 *     limit, clock, certificate, metadata, and those of {@link StatusReport}.
 */
public record DoctorReport(List<String> checked, List<Warning> problems) implements Report {

    @Override
    public String text() {
        return problems.isEmpty()
                ? "no problems found; checked " + String.join(", ", checked)
                : problems.stream().map(Warning::message).collect(Collectors.joining("\n"));
    }
}
