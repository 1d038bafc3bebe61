package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/**
 * Checks on backup jobs. The same checks are used to validate commands, to apply events and to
 * answer queries, so that all three get the same result.
 */
public final class JobRule {

    private JobRule() {}

    /** Whether a snapshot is a temporary snapshot of a job's run. */
    public static boolean owns(TablesView tables, SnapshotRow snapshot) {
        return snapshot.schedule() != 0 && tables.jobs().get(snapshot.schedule()).isPresent();
    }

    public static boolean isAlive(TablesView tables, VolumeId volume) {
        return tables.volumes().get(volume).filter(VolumeRow::live).isPresent();
    }

    /** Whether no backup of a later snapshot is recorded. */
    public static boolean isNewest(TablesView tables, BackupRow backup) {
        return !tables.backups()
                .has(backup.volume(), last -> last.snapshot().compareTo(backup.snapshot()) > 0);
    }

    public static Optional<JobRow> running(TablesView tables, long job, long epoch) {
        return tables.jobs().get(job).filter(row -> row.state().runningIn(epoch));
    }
}
