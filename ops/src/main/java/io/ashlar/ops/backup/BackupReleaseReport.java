package io.ashlar.ops.backup;

import io.ashlar.ops.report.Report;
import java.util.List;
import java.util.stream.Collectors;

/** The holds that {@code ashlar backup release} has removed. */
public record BackupReleaseReport(List<BackupHoldReport> released) implements Report {
    @Override
    public String text() {
        return released.stream()
                .map(hold ->
                        "released backup '%s@%s', which was held by %s"
                                .formatted(hold.volume(), hold.backup(), hold.owner()))
                .collect(Collectors.joining("\n"));
    }
}
