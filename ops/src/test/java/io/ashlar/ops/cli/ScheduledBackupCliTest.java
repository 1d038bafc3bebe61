package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.runner.TestCatalog;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the backup schedule commands, and how other commands show schedules. */
class ScheduledBackupCliTest implements MetadataClient {
    private final TestCatalog catalog = new TestCatalog();

    /** The failure that the fake runner reports for a requested run; empty for success. */
    private String failure = "";

    /** The error with which the fake group refuses commands and job queries. */
    private Optional<ErrorCode> refusal = Optional.empty();

    private String out = "";
    private String err = "";

    @Override
    public Answer submit(Command command) {
        if (refusal.isPresent()) {
            return new Answer.Rejected(refusal.get(), "command refused");
        }
        Answer answer = catalog.submit(command);
        if (command instanceof Command.RequestJob(long job, long epoch)) {
            catalog.start(1);
            for (SnapshotRow row :
                    failure.isEmpty() ? catalog.snapshots() : List.<SnapshotRow>of()) {
                BackupRow backup =
                        new BackupRow(row.volume(), row.id(), row.atMillis(), "/b", "first");
                catalog.submit(new Command.RecordBackup(backup, job, epoch + 1));
            }
            catalog.submit(new Command.EndJob(job, epoch + 1, failure.isEmpty(), failure));
        }
        return answer;
    }

    @Override
    public Answer ask(Query query) {
        return refusal.isPresent() && query instanceof Query.ListJobs
                ? new Answer.Rejected(refusal.get(), "query refused")
                : catalog.ask(query);
    }

    @Override
    public void close() {}

    private int run(String line) {
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        String[] words = line.split(" ", -1);
        int code =
                Ashlar.commandLine(
                                InMemoryGroup.of(this),
                                Map.of(Session.GROUP_VARIABLE, "127.0.0.1:1"),
                                new PrintWriter(output, true),
                                new PrintWriter(errors, true),
                                words)
                        .execute(words);
        out = output.toString();
        err = errors.toString();
        return code;
    }

    private void assertPrints(String line, String... parts) {
        assertEquals(0, run(line), err);
        for (String part : parts) {
            assertTrue(out.contains(part), out);
        }
    }

    private void assertFails(String line, String part) {
        assertNotEquals(0, run(line), out);
        assertTrue(err.contains(part), err);
    }

    @Test
    void schedulesChangesAndRemoves() {
        assertPrints(
                "backup schedule data log --every 1h --store /b/ --keep 3",
                "data,log",
                "3 last",
                "never",
                "waiting",
                "warning: no runner is alive");
        assertPrints("status", "no runner is alive");
        assertPrints(
                "-o json backup schedule log,data --every 1d --at 02:30 --store /b/../b --key k --keep-daily 7 --keep-monthly 2",
                "\"2026-12-24T02:30:00Z\"",
                "no-runner");
        assertEquals(
                new BackupTask(
                        "/b",
                        Path.of("k").toAbsolutePath().toString(),
                        new BackupTask.Keep(0, 0, 7, 0, 2)),
                catalog.job().task());
        assertFails("backup unschedule data", "no backup schedule has exactly data");
        assertFails("backup unschedule data log --store /c", "no backup schedule for /c");
        assertPrints("backup unschedule data log --store /b", "unscheduled data,log");
        assertPrints(
                "events",
                "backups of volume data and 1 more to /b are scheduled every 1h",
                "are no longer scheduled");
        assertPrints("backup schedules", "runners: none");
        assertFalse(out.contains("/b"), out);
    }

    @Test
    void runEndsWithTheResultOfTheRun() {
        assertPrints("backup schedule data --every 1h --store /b");
        assertFails("backup run data", "no runner is alive");
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        failure = "the store is full";
        assertFails("backup run data", "failed, and will be retried: the store is full");
        assertPrints("backup schedules", "retrying; last error: the store is full", "runners: r1");
        run("explain");
        assertTrue(out.contains("the scheduled backups of data fail or are overdue"), out);
        run("explain data");
        assertTrue(out.contains("the store is full"), out);

        failure = "";
        assertPrints("backup run data", "0s ago", "idle");
        catalog.pass(Duration.ofHours(3));
        assertPrints(
                "volume show data",
                "last good backup\n3h ago: first in /b\nscheduled every 1h to /b");
        assertPrints("status", "is overdue (every 1h)");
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
                "data --store /b --keep 0 | keep",
                "data --store /b --keep-daily -1 | keep"
            })
    void refusesWhatCannotWork(String words, String message) {
        assertFails("backup schedule --every 1h " + words, message);
        assertFalse(err.contains("secret"), err);
        assertEquals(List.of(), ((Answer.Jobs) ask(new Query.ListJobs(List.of()))).jobs());
    }

    @Test
    void anEarlierGroupShowsVolumesAndRefusesSchedules() {
        refusal = Optional.of(ErrorCode.WRONG_VERSION);
        assertPrints("volume show data", "data");
        assertFails("backup schedule data --every 1h --store /b", "need an upgraded cluster");
    }

    @Test
    void volumeShowFailsRatherThanOmitBackupsThatItCouldNotRead() {
        refusal = Optional.of(ErrorCode.IO);
        assertFails("volume show data", "query refused");
    }
}
