package io.ashlar.ops.report;

import java.util.List;

/** Plain lines of output, meant to be redirected to a file. */
public record LinesReport(List<String> lines) implements Report {

    /** Copies the list. */
    public LinesReport {
        lines = List.copyOf(lines);
    }

    @Override
    public String text() {
        return String.join("\n", lines);
    }
}
