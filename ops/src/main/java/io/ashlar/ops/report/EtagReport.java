package io.ashlar.ops.report;

/** A volume's entity tag, without quotes. */
public record EtagReport(String name, String etag) implements Report {
    @Override
    public String text() {
        return etag;
    }
}
