package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of pruning a volume's backups.
 *
 * @param deleted the names of the deleted backups
 * @param bytes the space freed in the store
 * @param dryRun whether nothing was actually deleted
 * @param held the holds on the expired backups that are kept
 */
public record BackupPruneReport(
        String volume,
        List<String> deleted,
        long bytes,
        boolean dryRun,
        List<BackupHoldReport> held)
        implements Report {
    /** Creates the report of a deletion. */
    public BackupPruneReport(String volume, List<String> deleted, long bytes) {
        this(volume, deleted, bytes, false, List.of());
    }

    @Override
    public String text() {
        long kept = held.stream().map(BackupHoldReport::backup).distinct().count();
        if (kept == 0) {
            return deletedText();
        }
        return "%s\n%s kept until the holds are released%s"
                .formatted(
                        deletedText(),
                        kept == 1 ? "1 expired backup is" : kept + " expired backups are",
                        BackupHoldReport.table(held));
    }

    private String deletedText() {
        if (dryRun) {
            return "would delete %d %s of %s, %s"
                            .formatted(
                                    deleted.size(),
                                    deleted.size() == 1 ? "backup" : "backups",
                                    volume,
                                    new ByteSize(bytes))
                    + deleted.stream()
                            .map(name -> "\n" + volume + "@" + name)
                            .collect(Collectors.joining());
        }
        return "deleted %d backups of %s, %s"
                .formatted(deleted.size(), volume, new ByteSize(bytes));
    }
}
