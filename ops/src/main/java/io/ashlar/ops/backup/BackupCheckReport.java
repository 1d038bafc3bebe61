package io.ashlar.ops.backup;

import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/** The result of verifying backups. */
public record BackupCheckReport(List<Checked> backups) implements Report {

    /** A backup and its damage; {@code damage} is empty if it can be restored. */
    public record Checked(String volume, String name, List<String> damage) {}

    @Override
    public String text() {
        TextTable table = new TextTable("BACKUP", "STATE");
        for (Checked c : backups) {
            table.row(
                    c.volume + "@" + c.name,
                    c.damage.isEmpty() ? "sound" : "damaged: " + String.join("; ", c.damage));
        }
        return table.toString();
    }
}
