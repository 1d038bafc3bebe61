package io.ashlar.ops.report;

import java.util.List;

/** Plain lines of output, meant to be redirected to a file. */
public record LinesReport(List<String> lines) implements Report {

    @Override
    public String text() {
        return String.join("\n", lines);
    }
}
