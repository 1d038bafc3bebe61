package io.ashlar.ops.backup.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.JobScheduler;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the backup schedule commands, and how other commands show schedules. */
class ScheduledBackupCliTest extends CommandRunner {

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final FaultyClient client = new FaultyClient(catalog);

    /** The failure that the fake runner reports for a requested run; empty for success. */
    private String failure = "";

    ScheduledBackupCliTest() {
        connectTo(client);
        client.on(Command.RequestJob.class).after((run, _) -> runJob(run.job(), run.epoch()));
    }

    private void refuseJobs(ErrorCode code) {
        client.on(Command.class).refuse(code, "command refused");
        client.on(Query.ListJobs.class).refuse(code, "query refused");
    }

    private void runJob(long job, long epoch) {
        catalog.start(1);
        for (SnapshotRow row : failure.isEmpty() ? catalog.snapshots() : List.<SnapshotRow>of()) {
            BackupRow backup =
                    new BackupRow(row.volume(), row.id(), row.atMillis(), "/b", "first", List.of());
            catalog.submit(new Command.RecordBackup(backup, job, epoch + 1));
        }
        catalog.submit(new Command.EndJob(job, epoch + 1, failure.isEmpty(), failure));
    }

    @Test
    void schedulesChangesAndRemoves() {
        succeeds(
                "backup schedule data log --every 1h --store /b/ --keep 3",
                "data,log",
                "3 last",
                "never",
                "waiting",
                "warning: no runner is alive");
        succeeds("status", "no runner is alive");
        succeeds(
                "-o json backup schedule log,data --every 1d --at 02:30 --store /b/../b --key k --keep-daily 7 --keep-monthly 2",
                "\"2026-12-24T02:30:00Z\"",
                "no-runner");
        assertEquals(
                new BackupTask(
                        "/b",
                        Path.of("k").toAbsolutePath().toString(),
                        new BackupTask.Keep(3, 0, 7, 0, 2)),
                catalog.job().task());
        fails("no backup schedule has exactly data", "backup unschedule data");
        fails("no backup schedule for /c", "backup unschedule data log --store /c");
        succeeds("backup unschedule data log --store /b", "unscheduled data,log");
        succeeds(
                "events",
                "backups of volume data and 1 more to /b are scheduled every 1h",
                "are no longer scheduled");
        succeeds("backup schedules", "runners: none");
        assertFalse(out.contains("/b"), out);
    }

    @Test
    void runEndsWithTheResultOfTheRun() {
        succeeds("backup schedule data --every 1h --store /b");
        fails("no runner is alive", "backup run data");
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        failure = "the store is full";
        fails("failed, and will be retried: the store is full", "backup run data");
        succeeds("backup schedules", "retrying; last error: the store is full", "runners: r1");
        run("explain");
        assertTrue(out.contains("the scheduled backups of data fail or are overdue"), out);
        run("explain data");
        assertTrue(out.contains("the store is full"), out);
        assertFalse(out.contains("since"), out);

        failure = "";
        succeeds("backup run data", "0s ago", "idle");
        catalog.pass(Duration.ofHours(3));
        succeeds(
                "volume show data",
                "last good backup\n3h ago: first in /b\nscheduled every 1h to /b");
        succeeds("status", "is overdue (every 1h)", " (since 20");
        succeeds("status -o json", "\"since\"");
        run("explain data");
        assertTrue(out.contains("    since  20"), out);
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "--label tier=gold"})
    void keepsTheTimeZoneAndWeekdayUntilTheScheduleChanges(String target) {
        catalog.label("data", Map.of("tier", "gold"));
        String backups = "backup schedule " + target + " --every 1w --store /b";
        String local = " --at 02:30 --on Sun --time-zone europe/berlin";
        succeeds(backups + local, "sunday 02:30 Europe/Berlin", "2026-12-27T01:30:00Z");
        succeeds(
                "snapshot schedule " + target + " --every 1w --keep 2" + local,
                "sunday 02:30 Europe/Berlin");
        succeeds("settings --undelete-period 1d");
        succeeds("volume delete data --yes");
        assertEquals(List.of(), catalog.tables().table(Schema.CALENDARS).rows());
        succeeds("volume undelete data");
        succeeds("-o json snapshot schedules", "calendars", "sunday");
        succeeds("backup schedules", "2026-12-27T01:30:00Z");
        succeeds(backups + " --on monday --time-zone UTC", "2026-12-28T02:30:00Z");
        succeeds("snapshot unschedule " + target);
        assertEquals(List.of(), catalog.tables().table(Schema.CALENDARS).rows());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "--label tier=gold"})
    void omittedOptionsStayUntilTheyAreCleared(String target) {
        catalog.label("data", Map.of("tier", "gold"));
        String backups = "backup schedule " + target + " --store /b --every ";
        String snapshots = "snapshot schedule " + target + " --every 1w --keep ";
        String local = " --at 02:30 --on sunday --time-zone Asia/Tokyo";
        succeeds(backups + "1w --key k --keep 3 --keep-monthly 12 --drill-every 2w" + local);
        succeeds(snapshots + "2" + local);

        succeeds(snapshots + "5", "sunday 02:30 Asia/Tokyo");
        succeeds(backups + "1d --keep 5", "02:30 Asia/Tokyo", "5 last, 12 monthly", "2w");
        assertEquals(Path.of("k").toAbsolutePath().toString(), catalog.job().task().keyFile());

        succeeds(backups + "1h --keep-monthly 0 --drill-every off");
        assertEquals(new BackupTask.Keep(5, 0, 0, 0, 0), catalog.job().task().keep());
        assertFalse(out.contains("2w"), out);
    }

    @Test
    void theListNamesEveryTimeZoneOnceOneIsNotUtc() {
        succeeds("snapshot schedule data --every 1w --keep 2", "AT (UTC)");
        succeeds("snapshot schedule log --every 1d --keep 2 --time-zone Asia/Tokyo");

        succeeds("snapshot schedules", "monday 00:00 UTC", "00:00 Asia/Tokyo");
        assertFalse(out.contains("AT (UTC)"), out);
    }

    @Test
    void theLeaderStartsABackupAtTheLocalTime() {
        succeeds("backup schedule data --every 1d --at 02:30 --time-zone Asia/Tokyo --store /b");
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        succeeds("backup run data");
        JobScheduler leader = new JobScheduler(() -> 0);
        leader.heard(new Query.RunnerHeartbeat(1, false));
        long due = Instant.parse("2026-12-23T17:30:00Z").toEpochMilli();
        assertEquals(List.of(), leader.due(catalog.tables(), due - 1, 0));
        assertInstanceOf(Command.StartJob.class, leader.due(catalog.tables(), due, 0).getFirst());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "dta --store /b | no volume 'dta'",
                "data --store= | location is empty",
                "data --store ftp://host/b | kind of store is unknown",
                "data --store s3:// | s3://BUCKET/PREFIX",
                "data --store s3://id:secret@bucket/b | no credentials",
                "data --store s3://bucket/b?token=secret | no credentials",
                "data --store /b --on monday | whole weeks",
                "data --store /b --on someday | not a weekday",
                "data --store /b --time-zone Berlin | not a known time zone",
                "data --store /b --time-zone Europe/Berlin | at least 3h",
                "data --store /b --keep-daily -1 | keep"
            })
    void refusesWhatCannotWork(String words, String message) {
        fails(message, "backup schedule --every 1h " + words);
        assertFalse(err.contains("secret"), err);
        assertEquals(List.of(), ((Answer.Jobs) catalog.ask(new Query.ListJobs(List.of()))).jobs());
    }

    @Test
    void volumeShowFailsRatherThanOmitBackupsThatItCouldNotRead() {
        refuseJobs(ErrorCode.IO);
        fails("query refused", "volume show data");
    }
}
