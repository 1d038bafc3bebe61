package io.ashlar.ops.report;

import io.ashlar.common.config.ByteSize;
import java.util.List;

/**
 * Backups, those of a volume together and the oldest first.
 *
 * @param damaged the backups whose roots cannot be read
 */
public record BackupsReport(List<Backup> backups, List<BackupCheckReport.Checked> damaged)
        implements Report {
    /**
     * One of them.
     *
     * @param at when its snapshot was taken
     * @param size of the volume, in bytes
     * @param data bytes that are not zeros
     * @param sent bytes that were stored for it; the rest it shares with earlier ones
     * @param cluster the id of the volume's cluster
     * @param volumeId tells the volume from others that have had its name
     */
    public record Backup(
            String volume,
            String name,
            String at,
            long size,
            long data,
            long sent,
            String cluster,
            long volumeId) {
        /** Of an unknown cluster. */
        public Backup(String volume, String name, String at, long size, long data, long sent) {
            this(volume, name, at, size, data, sent, "", 0);
        }
    }

    /** Of backups that are all readable. */
    public BackupsReport(List<Backup> backups) {
        this(backups, List.of());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("BACKUP", "TAKEN", "SIZE", "DATA", "SENT");
        for (Backup b : backups) {
            table.row(
                    b.volume + "@" + b.name,
                    b.at,
                    new ByteSize(b.size),
                    new ByteSize(b.data),
                    new ByteSize(b.sent));
        }
        damaged.forEach(
                root -> table.row(root.volume() + "@" + root.name(), "damaged", "", "", ""));
        return table.toString();
    }
}
