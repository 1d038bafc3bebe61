package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.exportRows;
import static io.ashlar.metadata.catalog.Cluster.newVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.plan.SnapshotPlans;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Backup jobs from their schedule to the end of a run, with runners that fail. */
class JobsTest extends CatalogFixture {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final BackupTask TASK = new BackupTask("/backups", "", BackupTask.Keep.ALL);

    private final JobScheduler leader = new JobScheduler(() -> 1);
    private final Set<Long> heartbeats = new TreeSet<>();

    @BeforeEach
    void begin() {
        now = Instant.parse("2026-12-23T13:10:00Z").toEpochMilli();
        startServers(1);
        catalog.submit(createVolume("data", GIB, 1));
        catalog.submit(createVolume("log", GIB, 1));
    }

    private Command hourly(BackupTask task, String... volumes) {
        return new Command.SetSchedule(
                List.of(volumes),
                ScheduleSettings.ofBackups(
                        new Recurrence(Period.parse("1h"), 0), task, Optional.empty()),
                now);
    }

    private long schedule(String... volumes) {
        return assertInstanceOf(Answer.Jobs.class, catalog.submit(hourly(TASK, volumes)))
                .jobs()
                .getFirst()
                .id();
    }

    private void startRunner(long id) {
        done(new Command.RegisterRunner(id, "r" + id));
        heartbeats.add(id);
    }

    /** The leader checks once a second. */
    private void pass(long seconds) {
        for (long i = 0; i < seconds; i++) {
            now += 1000;
            heartbeats.forEach(id -> leader.heard(new Query.RunnerHeartbeat(id, false)));
            leader.due(tables, now, now * 1_000_000).forEach(catalog::submit);
        }
    }

    private long secondsUntilRunning(long job) {
        long seconds = 0;
        while (!state(job).running() && seconds < 2 * HOUR.toSeconds()) {
            pass(1);
            seconds++;
        }
        return seconds;
    }

    private JobState state(long job) {
        return tables.jobs().get(job).orElseThrow().state();
    }

    private static BackupRow backupOf(SnapshotRow row) {
        return new BackupRow(
                row.volume(), row.id(), row.atMillis(), TASK.store(), row.name(), List.of());
    }

    private List<SnapshotRow> takeSnapshots() {
        for (SnapshotRow row : tables.snapshots().rows()) {
            catalog.submit(acquireLease(row.volume(), 1));
            takeAt(row, 9);
        }
        return tables.snapshots().rows();
    }

    private void succeed(long job) {
        long epoch = state(job).epoch();
        for (SnapshotRow row : takeSnapshots()) {
            done(new Command.RecordBackup(backupOf(row), job, epoch));
        }
        done(new Command.EndJob(job, epoch, true, ""));
    }

    private void fail(long job, String reason) {
        done(new Command.EndJob(job, state(job).epoch(), false, reason));
    }

    private List<NewsKind> events() {
        return eventKinds("(BACKUP|SNAPSHOT).*");
    }

    private List<String> problems() {
        return status().problems().stream().map(Problem::message).toList();
    }

    @Test
    void theTwoSessionsOfARunnerGetJobsForDifferentStores() {
        long first = schedule("data");
        long second = schedule("log");
        startRunner(1);
        startRunner(RunnerRow.partnerOf(1));
        pass(3);
        assertTrue(state(first).running());
        assertFalse(state(second).running());
        assertEquals(
                List.of(first),
                RunnerRow.processes(tables.runners().rows()).stream().map(RunnerRow::job).toList());

        catalog.submit(hourly(new BackupTask("/other", "", BackupTask.Keep.ALL), "log"));
        pass(1);
        assertEquals(
                List.of("/backups", "/other"),
                tables.jobs().rows().stream()
                        .filter(job -> job.state().running())
                        .map(job -> job.task().store())
                        .toList());

        startRunner(2);
        pass(1);
        assertEquals(2, state(second).runner());
    }

    @Test
    void runsAtOnceAndThenEveryPeriodWithoutAddingRowsOrEvents() {
        startRunner(1);
        long job = schedule("data");
        assertEquals(1, secondsUntilRunning(job));
        succeed(job);
        int rows = exportRows(tables).size();
        for (int cycle = 0; cycle < 3; cycle++) {
            secondsUntilRunning(job);
            assertEquals(0, now % HOUR.toMillis());
            succeed(job);
        }
        assertEquals(4, state(job).epoch());
        assertEquals(rows, exportRows(tables).size());
        assertEquals(List.of(), tables.snapshots().rows());
        assertEquals(List.of(NewsKind.BACKUP_SCHEDULED), events());
        assertEquals(now, tables.backups().rows().getFirst().atMillis());
    }

    @Test
    void aSuccessorTakesOverWithinAMinuteAndTheDeposedRunnerChangesNothing() {
        startRunner(1);
        long job = schedule("data");
        pass(1);
        SnapshotRow first = takeSnapshots().getFirst();
        startRunner(2);
        heartbeats.remove(1L);
        pass(JobScheduler.SESSION.toSeconds() + 2);

        assertEquals(2, state(job).runner());
        assertEquals(2, state(job).epoch());
        assertEquals(Optional.empty(), tables.snapshots().get(first.key()));
        Answer.Jobs told = (Answer.Jobs) catalog.ask(new Query.RunnerHeartbeat(1, true));
        assertEquals(new Answer.Jobs(List.of(), List.of(), List.of(), now), told);
        startRunner(1);
        List<TableRow> before = exportRows(tables);
        refused(ErrorCode.FENCED, "has ended", new Command.RecordBackup(backupOf(first), job, 1));
        refused(ErrorCode.FENCED, "has ended", new Command.EndJob(job, 1, true, ""));
        refused(ErrorCode.FENCED, "has ended", new Command.EndJob(job, 1, false, "late"));
        assertEquals(before, exportRows(tables));

        succeed(job);
        assertEquals(
                List.of(
                        NewsKind.BACKUP_SCHEDULED,
                        NewsKind.BACKUP_FAILED,
                        NewsKind.BACKUP_RECOVERED),
                events());
    }

    @Test
    void noSnapshotRemainsIfNoRunnerEverReturns() {
        startRunner(1);
        schedule("data");
        pass(1);
        assertEquals(1, takeSnapshots().size());
        heartbeats.clear();
        pass(3 * HOUR.toSeconds());
        assertEquals(List.of(), tables.snapshots().rows());
        assertEquals(
                List.of(
                        "backups are scheduled, but no runner is alive: start 'ashlar runner'",
                        "the scheduled backup of volume 'data' to /backups is overdue (every 1h) and failed: runner 'r1' stopped sending heartbeats"),
                problems());
        long created = tables.jobs().rows().getFirst().state().createdMillis();
        assertEquals(
                List.of(
                        Optional.empty(),
                        Optional.of(created + Duration.ofMinutes(121).toMillis())),
                status().problems().stream().map(Problem::sinceMillis).toList());
    }

    @Test
    void aPauseOfTheLeaderEndsNoSession() {
        startRunner(1);
        pass(1);
        heartbeats.clear();
        now += HOUR.toMillis();
        pass(1);
        assertEquals(1, tables.runners().rows().size());
    }

    @Test
    void aRunnerThatIsBusyOrSilentGetsNoJob() {
        startRunner(1);
        pass(1);
        heartbeats.clear();
        pass(6);
        long job = schedule("data");
        pass(1);
        leader.heard(new Query.RunnerHeartbeat(1, true));
        pass(1);
        assertEquals(0, state(job).epoch());
    }

    @Test
    void removingAScheduleDeletesItsSnapshotsAndFreesItsRunner() {
        startRunner(1);
        long job = schedule("data", "log");
        pass(1);
        assertEquals(2, tables.snapshots().rows().size());
        done(new Command.RemoveJob(job));
        done(new Command.RemoveJob(job));
        assertEquals(List.of(), tables.snapshots().rows());
        assertEquals(List.of(new RunnerRow(1, "r1", 0)), tables.runners().rows());
        assertEquals(List.of(NewsKind.BACKUP_SCHEDULED, NewsKind.BACKUP_UNSCHEDULED), events());
    }

    @Test
    void aScheduleEndsWithItsVolumeAndDoesNotFollowTheName() {
        startRunner(1);
        long job = schedule("data");
        pass(1);
        succeed(job);
        secondsUntilRunning(job);
        takeSnapshots();
        done(new Command.DeleteVolume("data", true));
        catalog.submit(newVolume("data", GIB, new VolumePolicy(1, 1)));
        pass(HOUR.toSeconds());
        assertEquals(List.of(), tables.snapshots().rows());
        assertEquals(List.of(), tables.jobs().rows());
        assertEquals(List.of(), tables.backups().rows());
        assertEquals(List.of(new RunnerRow(1, "r1", 0)), tables.runners().rows());
    }

    @Test
    void usersCannotDeleteOrCloneTheSnapshotOfARun() {
        startRunner(1);
        schedule("data");
        pass(1);
        String name = takeSnapshots().getFirst().name();
        refused(ErrorCode.IN_USE, "scheduled backup", new Command.DeleteSnapshot("data", name));
        refused(ErrorCode.IN_USE, "scheduled backup", cloneSnapshot("data", name, "copy", 1));
    }

    @Test
    void aFailureIsRetriedWithBackoffUpToAQuarterOfThePeriodAndReportedOnce() {
        startRunner(1);
        long job = schedule("data");
        pass(1);
        List<Long> delays = new ArrayList<>();
        for (int attempt = 0; attempt < 9; attempt++) {
            fail(job, "the store\nis full");
            delays.add(secondsUntilRunning(job) - 1);
        }
        assertEquals(List.of(10L, 20L, 40L, 80L, 160L, 320L, 640L, 900L, 900L), delays);
        assertEquals(List.of(NewsKind.BACKUP_SCHEDULED, NewsKind.BACKUP_FAILED), events());
        assertEquals(
                List.of(
                        "the scheduled backup of volume 'data' to /backups failed: the store is full"),
                problems());
        succeed(job);
        assertEquals(List.of(), problems());
    }

    @Test
    void aRetryGoesToAnotherRunnerAndNewSettingsAreTriedAtOnce() {
        startRunner(1);
        startRunner(2);
        long job = schedule("data");
        pass(1);
        long first = state(job).runner();
        fail(job, "no such key file");
        catalog.submit(hourly(new BackupTask(TASK.store(), "/etc/key", TASK.keep()), "data"));
        assertEquals(1, secondsUntilRunning(job));
        assertNotEquals(first, state(job).runner());
        assertEquals(1, tables.jobs().rows().size());
    }

    @Test
    void aFailedPruneIsShownAndDoesNotRepeatTheBackup() {
        startRunner(1);
        long job = schedule("data");
        pass(1);
        Command end = new Command.EndJob(job, 1, true, "pruning failed");
        done(end);
        done(end);
        assertEquals(
                List.of(
                        "the scheduled backup of volume 'data' to /backups is stored, but pruning failed"),
                problems());
        secondsUntilRunning(job);
        assertEquals(0, now % HOUR.toMillis());
    }

    @Test
    void aRepeatedRequestCausesOneRun() {
        startRunner(1);
        long job = schedule("data");
        pass(1);
        succeed(job);
        Command request = new Command.RequestJob(job, 1);
        done(request);
        assertEquals(1, secondsUntilRunning(job));
        done(request);
        succeed(job);
        pass(60);
        assertEquals(2, state(job).epoch());
    }

    @Test
    void aRunWhoseSnapshotCannotBePlannedFailsVisibly() {
        startRunner(1);
        long job = schedule("data");
        catalog.submit(
                new Command.PlanSnapshots(
                        new UUID(1, 1),
                        IntStream.range(0, SnapshotPlans.MAX_PER_VOLUME)
                                .mapToObj(n -> new Command.WantedSnapshot("data", "s" + n))
                                .toList(),
                        0,
                        false));
        pass(5);
        assertEquals(1, state(job).failures());
        assertTrue(problems().getFirst().contains("has 250 snapshots"), problems().toString());
        assertEquals(0, tables.runners().rows().getFirst().job());
    }

    @Test
    void aManualBackupCountsUnlessItIsOfAnEarlierSnapshot() {
        catalog.submit(
                new Command.PlanSnapshots(
                        new UUID(1, 1),
                        List.of(
                                new Command.WantedSnapshot("data", "a"),
                                new Command.WantedSnapshot("data", "b")),
                        now,
                        false));
        List<SnapshotRow> snapshots = takeSnapshots();
        for (SnapshotRow row : snapshots.reversed()) {
            done(new Command.RecordBackup(backupOf(row), 0, 0));
        }
        Query query = new Query.ListJobs(List.of(snapshots.getFirst().volume()));
        assertEquals(
                List.of(backupOf(snapshots.getLast())),
                ((Answer.Jobs) catalog.ask(query)).backups());
        assertEquals(snapshots, tables.snapshots().rows());
    }

    @Test
    void refusesWhatCannotWork() {
        schedule("data", "log");
        refused(ErrorCode.NOT_FOUND, "no volume 'dta'", hourly(TASK, "dta"));
        refused(ErrorCode.INVALID, "twice", hourly(TASK, "data", "data"));
        refused(ErrorCode.ALREADY_EXISTS, "data,log", hourly(TASK, "data"));
        refused(
                ErrorCode.INVALID,
                "one line",
                hourly(new BackupTask("a\nb", "", TASK.keep()), "data"));
        refused(
                ErrorCode.INVALID,
                "negative",
                hourly(new BackupTask("/b", "", new BackupTask.Keep(0, 0, -1, 0, 0)), "data"));
        refused(
                ErrorCode.INVALID,
                "a year",
                new Command.SetSchedule(
                        List.of("data"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(Period.parse("60w"), 0), TASK, Optional.empty()),
                        now));
        refused(ErrorCode.INVALID, "runner", new Command.RegisterRunner(1, "a b"));
    }

    @Test
    void aCopyWithoutTheRunnerOfARunningJobIsRefusedAndAnImportRaisesEpochs() {
        startRunner(1);
        long job = schedule("data");
        pass(1);
        MemoryTables imported = new MemoryTables();
        exportRows(tables).stream()
                .filter(row -> !(row instanceof TableRow.Runner))
                .map(new NewBeginning(5000)::of)
                .forEach(row -> TableCopy.put(imported, row));
        StorageException e =
                assertThrows(StorageException.class, () -> TableCopy.complete(imported));
        assertTrue(String.valueOf(e.getMessage()).contains("the runner of job"));
        assertEquals(5000, imported.jobs().get(job).orElseThrow().state().epoch());
    }

    @Test
    void aLongRunDoesNotHoldUpTheOtherJobsOfItsStore() {
        long first = schedule("data");
        long second = schedule("log");
        startRunner(1);
        startRunner(RunnerRow.partnerOf(1));
        pass((int) RunnerRow.LONG_RUN.toSeconds() + 3);
        assertTrue(state(first).running());
        assertTrue(state(second).running());
    }

    @Test
    void theLastBackupInEachStoreIsRecordedOnceTheUpgradeIsFinalized() {
        VolumeId volume = new VolumeId(1);
        BackupRow local = new BackupRow(volume, new SnapshotId(1), now, "/local", "n", List.of());
        BackupRow remote = new BackupRow(volume, new SnapshotId(2), now, "/remote", "n", List.of());
        tables.put(Schema.BACKUPS, volume, remote.after(Optional.of(local)));
        Command command = new Command.RecordBackup(remote, 0, 0);

        assertEquals(local.inEachStore(), otherStores(command));
        beforeFinalization();
        assertEquals(List.of(), otherStores(command));
    }

    @Test
    void aDeletedBackupIsNoLongerTheLastOne() {
        VolumeId volume = new VolumeId(1);
        BackupRow local = new BackupRow(volume, new SnapshotId(1), now, "/local", "a", List.of());
        BackupRow remote = new BackupRow(volume, new SnapshotId(2), now, "/remote", "b", List.of());
        BackupRow both = remote.after(Optional.of(local));
        tables.put(Schema.BACKUPS, volume, both);

        done(new Command.ForgetBackup(volume, "/remote", local.snapshot(), Optional.empty()));
        assertEquals(both, tables.backups().require(volume));
        BackupRow earlier = new BackupRow(volume, local.snapshot(), now, "/remote", "a", List.of());
        done(new Command.ForgetBackup(volume, "/remote", remote.snapshot(), Optional.of(earlier)));
        assertEquals(earlier.after(Optional.of(local)), tables.backups().require(volume));
        done(new Command.ForgetBackup(volume, "/remote", earlier.snapshot(), Optional.empty()));
        assertEquals(local.inEachStore(), tables.backups().require(volume).inEachStore());
        done(new Command.ForgetBackup(volume, "/local", local.snapshot(), Optional.empty()));
        assertEquals(Optional.empty(), tables.backups().get(volume));
    }

    private List<BackupRow.InStore> otherStores(Command record) {
        Event event = Cluster.eventOf(Planner.plan(tables, LeaderView.NOTHING, record)).unwrapped();
        return ((Event.BackupRecorded) event).backup().otherStores();
    }

    @Test
    void aBackupIsRecordedAlthoughAnotherStoreHasALaterOne() {
        VolumeId volume = new VolumeId(1);
        BackupRow slow = new BackupRow(volume, new SnapshotId(1), now, "/slow", "a", List.of());
        BackupRow fast = new BackupRow(volume, new SnapshotId(2), now, "/fast", "b", List.of());
        tables.put(Schema.BACKUPS, volume, fast);

        done(new Command.RecordBackup(slow, 0, 0));

        assertEquals(
                List.of(
                        new BackupRow(
                                volume, fast.snapshot(), now, "/fast", "b", slow.inEachStore())),
                tables.backups().rows());
    }
}
