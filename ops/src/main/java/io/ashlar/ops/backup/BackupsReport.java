package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/**
 * A list of backups, grouped by volume and oldest first.
 *
 * @param damaged the backups whose description in the store cannot be read
 */
public record BackupsReport(List<Backup> backups, List<BackupCheckReport.Checked> damaged)
        implements Report {
    /**
     * One backup.
     *
     * @param at the time when its snapshot was taken
     * @param size the size of the volume in bytes
     * @param data the number of non-zero bytes
     * @param sent the number of bytes that this backup added to the store; its other data is shared
     *     with earlier backups
     * @param cluster the id of the volume's cluster
     * @param volumeId the volume's id, which distinguishes volumes that have had the same name
     */
    public record Backup(
            String volume,
            String name,
            String at,
            long size,
            long data,
            long sent,
            String cluster,
            long volumeId,
            @TextForm(values = {"crash", "file-system", "application"}) String consistency) {}

    /** Creates a list without damaged backups. */
    public BackupsReport(List<Backup> backups) {
        this(backups, List.of());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("BACKUP", "TAKEN", "SIZE", "DATA", "SENT", "CONSISTENCY");
        for (Backup b : backups) {
            table.row(
                    b.volume + "@" + b.name,
                    b.at,
                    new ByteSize(b.size),
                    new ByteSize(b.data),
                    new ByteSize(b.sent),
                    b.consistency);
        }
        damaged.forEach(
                root -> table.row(root.volume() + "@" + root.name(), "damaged", "", "", "", ""));
        return table.toString();
    }
}
