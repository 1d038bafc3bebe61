package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.ops.report.Report;
import java.util.List;

/** The backups in a store, and the holds on them. */
public record BackupListReport(@JsonUnwrapped BackupsReport listed, List<BackupHoldReport> holds)
        implements Report {
    @Override
    public String text() {
        return listed.text() + BackupHoldReport.table(holds);
    }
}
