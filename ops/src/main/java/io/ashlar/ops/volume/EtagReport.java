package io.ashlar.ops.volume;

import io.ashlar.ops.report.Report;

/** A volume's entity tag, without quotes. */
public record EtagReport(String name, String etag) implements Report {
    @Override
    public String text() {
        return etag;
    }
}
