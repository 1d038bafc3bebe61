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
 */
public record BackupPruneReport(String volume, List<String> deleted, long bytes, boolean dryRun)
        implements Report {
    /** Creates the report of a real run. */
    public BackupPruneReport(String volume, List<String> deleted, long bytes) {
        this(volume, deleted, bytes, false);
    }

    @Override
    public String text() {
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
