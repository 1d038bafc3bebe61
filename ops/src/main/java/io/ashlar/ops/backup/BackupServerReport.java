package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;

/** The address at which {@code ashlar backup serve} has begun to serve a backup. */
public record BackupServerReport(String backup, String uri, long sizeBytes) implements Report {

    @Override
    public String text() {
        return "serving %s (%s) read-only at %s".formatted(backup, new ByteSize(sizeBytes), uri);
    }
}
