package io.ashlar.ops.report;

import io.ashlar.common.config.ByteSize;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What a pruning did.
 *
 * @param deleted the names of backups
 * @param bytes of free space that the store has gained
 * @param dryRun whether this only says what would be deleted
 */
public record BackupPruneReport(String volume, List<String> deleted, long bytes, boolean dryRun)
        implements Report {
    /** Of a pruning that took place. */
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
