package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.ops.report.Report;
import java.util.List;

/**
 * The result of applying a retention to a volume's backups.
 *
 * @param held the holds on the expired backups that are kept
 */
public record BackupRetentionReport(
        @JsonUnwrapped BackupPruneReport pruned, List<BackupHoldReport> held) implements Report {
    @Override
    public String text() {
        long kept = held.stream().map(BackupHoldReport::backup).distinct().count();
        if (kept == 0) {
            return pruned.text();
        }
        return "%s\n%s kept until the holds are released%s"
                .formatted(
                        pruned.text(),
                        kept == 1 ? "1 expired backup is" : kept + " expired backups are",
                        BackupHoldReport.table(held));
    }
}
