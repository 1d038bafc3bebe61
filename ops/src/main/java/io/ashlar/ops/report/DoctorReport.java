package io.ashlar.ops.report;

import java.util.List;
import java.util.stream.Collectors;

/**
 * What will make trouble, or makes it already.
 *
 * @param checked what was looked at
 * @param problems each with its remedy; of the kinds disk, port, server, version, limit, clock,
 *     certificate, metadata, and those of {@link StatusReport}
 */
public record DoctorReport(List<String> checked, List<Warning> problems) implements Report {

    @Override
    public String text() {
        return problems.isEmpty()
                ? "no problems found; checked " + String.join(", ", checked)
                : problems.stream().map(Warning::message).collect(Collectors.joining("\n"));
    }
}
