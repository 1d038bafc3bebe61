package io.ashlar.ops.backup;

import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;
import java.util.Optional;

/**
 * The result of repairing a volume's backups.
 *
 * @param created the name of the new backup; empty if nothing was damaged
 * @param repaired the names of the backups that were damaged and are now intact
 * @param damaged the backups that are still damaged
 */
public record BackupRepairReport(
        String volume,
        Optional<String> created,
        List<String> repaired,
        List<BackupCheckReport.Checked> damaged)
        implements Report {
    @Override
    public String text() {
        if (created.isEmpty()) {
            return "no backup of " + volume + " is damaged";
        }
        TextTable table = new TextTable("BACKUP", "STATE");
        damaged.forEach(backup ->
                table.row(
                        volume + "@" + backup.name(),
                        "damaged: " + String.join("; ", backup.damage())));
        repaired.forEach(name -> table.row(volume + "@" + name, "repaired"));
        return table.row(volume + "@" + created.get(), "new").toString();
    }
}
