package io.ashlar.metadata.raft.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The backup metrics of the leader. */
class BackupSampleTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @Test
    void theAgeGrowsWithoutRunnersAndAManualBackupDoesNotHideAnOverdueSchedule() {
        Catalog catalog = Cluster.catalog(1);
        catalog.ask(new Query.Heartbeat(Cluster.server(1), 1, Cluster.ABLE));
        catalog.submit(Cluster.createVolume("data", Cluster.GIB, 1));
        catalog.submit(Cluster.createVolume("scratch", Cluster.GIB, 1));
        catalog.submit(
                new Command.SetSchedule(
                        List.of("data"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(Period.parse("1h"), 0),
                                new BackupTask("/backups", "", BackupTask.Keep.ALL),
                                Optional.empty()),
                        HOUR));
        assertEquals(
                Map.of("data", new BackupSample(7200, 3600, false, false)),
                BackupSample.of(catalog.tables(), 3 * HOUR));

        catalog.submit(
                new Command.RecordBackup(
                        new BackupRow(
                                new VolumeId(1),
                                new SnapshotId(2),
                                3 * HOUR,
                                "/other",
                                "manual",
                                List.of()),
                        0,
                        0));
        assertEquals(
                Map.of("data", new BackupSample(3600, 3600, false, true)),
                BackupSample.of(catalog.tables(), 4 * HOUR));
    }
}
