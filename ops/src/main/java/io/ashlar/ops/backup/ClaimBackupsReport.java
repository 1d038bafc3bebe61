package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/** The backups of Kubernetes claims, grouped by claim and oldest first. */
public record ClaimBackupsReport(List<Row> backups) implements Report {

    /**
     * One backup.
     *
     * @param at the time when its snapshot was taken
     * @param size the size of the volume in bytes
     * @param data the number of bytes in allocated blocks
     */
    public record Row(
            String namespace,
            String claim,
            String name,
            String at,
            long size,
            long data,
            String volume) {}

    @Override
    public String text() {
        TextTable table = new TextTable("CLAIM", "BACKUP", "SIZE", "DATA", "VOLUME");
        for (Row row : backups) {
            table.row(
                    row.namespace + "/" + row.claim,
                    row.name,
                    new ByteSize(row.size),
                    new ByteSize(row.data),
                    row.volume);
        }
        return table.toString();
    }
}
