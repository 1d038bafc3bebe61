package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;

/** An export of the mapping tables that was copied from a backup store to a file. */
public record BackupTablesReport(String file, long bytes) implements Report {
    @Override
    public String text() {
        return "wrote the mapping tables to %s, %s".formatted(file, new ByteSize(bytes));
    }
}
