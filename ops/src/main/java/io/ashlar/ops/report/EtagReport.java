package io.ashlar.ops.report;

import io.ashlar.common.api.Internal;

/** A volume's entity tag, without quotes. */
@Internal
public record EtagReport(String name, String etag) implements Report {
    @Override
    public String text() {
        return etag;
    }
}
