package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.health.BackupProblems;
import io.ashlar.metadata.catalog.health.VolumeScan;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Impairments;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SystemLabel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The reminder of volumes without a recent backup. */
class UnprotectedVolumesTest extends CatalogFixture {

    @BeforeEach
    void begin() {
        now = 1_800_000_000_000L;
        startServers(1);
    }

    private static String subjects(List<Problem> reminders) {
        assertTrue(reminders.size() <= 1, reminders::toString);
        return reminders.isEmpty() ? "" : reminders.getFirst().message().replaceAll(":.*", "");
    }

    private String listed() {
        return subjects(status().reminders());
    }

    private void backUp(String name) {
        var row = new BackupRow(volume(name).id(), new SnapshotId(1), now, "/s", "b", List.of());
        done(new Command.RecordBackup(row, 0, 0));
    }

    @Test
    void aBackupIsRecentForAWeekOrTwoPeriodsOfASchedule() {
        addVolume("manual", GIB, 1);
        addVolume("monthly", GIB, 1);
        assertEquals(List.of(), status().problems());
        accepted(
                new Command.SetSchedule(
                        List.of("monthly"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(Period.parse("4w"), 0),
                                new BackupTask("/s", "", BackupTask.Keep.ALL),
                                Optional.empty()),
                        now));
        assertEquals("2 volumes have no recent backup (manual, monthly)", listed());
        backUp("manual");
        backUp("monthly");
        now += Duration.ofDays(7).toMillis();
        assertEquals("", listed());
        now += Duration.ofDays(1).toMillis();
        assertEquals("1 volume has no recent backup (manual)", listed());
        now += Duration.ofDays(49).toMillis();
        assertEquals("2 volumes have no recent backup (manual, monthly)", listed());
    }

    @Test
    void markedTemporaryAndDeletedVolumesNeedNone() {
        List.of("scratch", "test", "gone", "gold").forEach(name -> addVolume(name, GIB, 1));
        accepted(new Command.SetLabels("scratch", Map.of("backup", "none"), Set.of()));
        accepted(new Command.SetLabels("gold", Map.of("backup", "daily"), Set.of()));
        accepted(
                new Command.SetLabels(
                        "test", Map.of(SystemLabel.REPLICATION_TEST.key(), "1"), Set.of()));
        accepted(new Command.DeleteVolume("gone", false));
        assertEquals("1 volume has no recent backup (gold)", listed());
    }

    @Test
    void theLeadersScanCountsTheVolumesOfAllPages() {
        int volumes = 2 * VolumeScan.PAGE + 1;
        for (int n = 0; n < volumes; n++) {
            addVolume("v" + n, 1 << 20, 1);
        }
        assertEquals(
                "at least 256 volumes have no recent backup (v0, v1, v2, v3, v4, ...)", listed());
        VolumeScan scan = new VolumeScan();
        assertEquals("513 volumes have no recent backup (v0, v1, v2, v3, v4, ...)", after(scan, 0));
        for (int n = 0; n < volumes - 1; n++) {
            backUp("v" + n);
        }
        assertEquals("1 volume has no recent backup (v512)", after(scan, 3));
        backUp("v512");
        assertEquals("", after(scan, 6));
    }

    /** Polls for three seconds, and returns what a status then lists. */
    private String after(VolumeScan scan, int start) {
        LeaderView.Scanned found = LeaderView.Scanned.NONE;
        for (int second = start; second < start + 3; second++) {
            found = scan.poll(tables, now, second * 1_000_000_000L);
        }
        LeaderView leader =
                LeaderView.of(Map.of(), Set.of(), Map.of(), now)
                        .with(
                                new LeaderView.Findings(
                                        Impairments.NONE, List.of(), List.of(), found));
        return subjects(BackupProblems.reminders(tables, leader));
    }
}
