package io.ashlar.ops.backup;

import io.ashlar.ops.report.TextTable;
import java.util.List;

/**
 * A hold on a backup.
 *
 * @param backup the name of the held backup
 * @param owner what needs the backup
 * @param since when the hold was stored
 * @param active whether the owner still sends heartbeats
 */
public record BackupHoldReport(
        String id, String volume, String backup, String owner, String since, boolean active) {

    /** Returns a table of holds that follows other output, or nothing if there is no hold. */
    static String table(List<BackupHoldReport> holds) {
        TextTable table = new TextTable("HELD BACKUP", "HOLD", "SINCE", "HEARTBEATS", "OWNER");
        for (BackupHoldReport hold : holds) {
            table.row(
                    hold.volume + "@" + hold.backup,
                    hold.id,
                    hold.since,
                    hold.active ? "yes" : "stopped",
                    hold.owner);
        }
        return holds.isEmpty() ? "" : "\n\n" + table;
    }
}
