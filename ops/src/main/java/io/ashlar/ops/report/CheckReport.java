package io.ashlar.ops.report;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Whether the mapping tables fit together, and to what devices hold.
 *
 * @param volumes how many the tables have
 * @param devicesCompared how many devices told of themselves, of {@code devices}
 * @param mirrorsCompared how many mirrors were looked for there
 * @param findings what does not agree
 */
public record CheckReport(
        int volumes, int devicesCompared, int devices, int mirrorsCompared, List<Finding> findings)
        implements Report {

    /** Copies the list. */
    public CheckReport {
        findings = List.copyOf(findings);
    }

    /**
     * Something that does not agree.
     *
     * @param volume its name, or the path of a device
     */
    public record Finding(String volume, String text) {}

    @Override
    public String text() {
        String found =
                findings.stream()
                        .map(finding -> "%s: %s%n".formatted(finding.volume(), finding.text()))
                        .collect(Collectors.joining());
        return "%sThe mapping tables of %d volumes are consistent. %d of %d devices compared, %d mirrors: %s."
                .formatted(
                        found,
                        volumes,
                        devicesCompared,
                        devices,
                        mirrorsCompared,
                        findings.isEmpty()
                                ? "no mismatches"
                                : "%d findings".formatted(findings.size()));
    }
}
