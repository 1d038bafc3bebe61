package io.ashlar.ops.machine;

import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Report;

/**
 * The output of {@code ashlar mirror move}.
 *
 * @param mirrors the number of mirrors
 * @param finished whether they have moved; otherwise they are moving
 */
public record MoveReport(String volume, String from, String to, int mirrors, boolean finished)
        implements Report {

    @Override
    public String text() {
        return "%s %s of %s from %s to %s"
                .formatted(
                        finished ? "moved" : "moving",
                        Count.of(mirrors, "mirror"),
                        volume,
                        from,
                        to);
    }
}
