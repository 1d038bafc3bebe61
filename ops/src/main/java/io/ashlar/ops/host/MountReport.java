package io.ashlar.ops.host;

import io.ashlar.ops.report.Report;

/** The result of {@code ashlar mount}. */
public record MountReport(String volume, String directory, String device, String fileSystem)
        implements Report {

    @Override
    public String text() {
        return "mounted %s at %s (%s on %s), now and at each boot"
                .formatted(volume, directory, fileSystem, device);
    }
}
