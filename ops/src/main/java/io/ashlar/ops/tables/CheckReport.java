package io.ashlar.ops.tables;

import io.ashlar.ops.report.Report;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of checking that the mapping tables are consistent and match the devices.
 *
 * @param volumes the number of volumes in the tables
 * @param devicesCompared the number of devices that were compared with the tables; a device is
 *     compared only if its description (from {@code ashlar device describe}) was given
 * @param mirrorsCompared the number of mirrors compared
 * @param findings the mismatches
 */
public record CheckReport(
        int volumes,
        int devicesCompared,
        int devices,
        int mirrorsCompared,
        List<Agreement.Finding> findings)
        implements Report {

    @Override
    public String text() {
        String found =
                findings.stream().map(finding -> finding + "\n").collect(Collectors.joining());
        return "%sThe mapping tables of %s volumes are consistent. %s of %s devices compared, %s mirrors: %s."
                .formatted(
                        found,
                        volumes,
                        devicesCompared,
                        devices,
                        mirrorsCompared,
                        findings.isEmpty()
                                ? "no mismatches"
                                : "%s findings".formatted(findings.size()));
    }
}
