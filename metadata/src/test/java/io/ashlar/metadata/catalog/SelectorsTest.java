package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.newVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.periodic.SelectorSync;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ScheduleCounts;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Selectors, and the schedules that the leader derives from them. */
class SelectorsTest {

    private static final Map<String, String> GOLD = Map.of("tier", "gold");
    private static final Map<String, String> TEAM = Map.of("team", "a");
    private static final Recurrence HOURLY = new Recurrence(new Period(3600), 0);
    private static final Recurrence DAILY = new Recurrence(new Period(86_400), 0);
    private static final ScheduleSettings SNAPSHOTS = ScheduleSettings.ofSnapshots(HOURLY, 2);
    private static final ScheduleSettings BACKUPS =
            backups(DAILY, new BackupTask.Keep(0, 0, 7, 0, 0));

    private final ApiCluster cluster = new ApiCluster();
    private final Tables tables = cluster.tables;

    private static ScheduleSettings backups(Recurrence recurrence, BackupTask.Keep keep) {
        return ScheduleSettings.ofBackups(
                recurrence, new BackupTask("/store", "", keep), Optional.empty());
    }

    private VolumeId create(String name, Map<String, String> labels) {
        Command create = newVolume(name, 1 << 20, new VolumePolicy(1, 1)).withLabels(labels);
        return cluster.volumeAfter(create).id();
    }

    private void set(Map<String, String> labels, ScheduleSettings settings) {
        cluster.accepted(new Command.SetSelector(labels, settings));
        settle();
    }

    private void settle() {
        for (int step = 0; !SelectorSync.due(tables).isEmpty(); step++) {
            assertTrue(step < 50, "the leader does not finish");
            SelectorSync.due(tables).forEach(cluster::accepted);
        }
    }

    private static Command unlabel(String volume, String key) {
        return new Command.SetLabels(volume, Map.of(), Set.of(key));
    }

    private List<SelectorStatus> selectors() {
        return ((Answer.Selectors) cluster.catalog.ask(new Query.ListSelectors(false))).selectors();
    }

    private List<JobRow> jobs(VolumeId volume) {
        return tables.jobs().rows().stream().filter(job -> job.volumes().contains(volume)).toList();
    }

    private List<Problem> problems() {
        return cluster.problemsOf(
                ProblemKind.BACKUP.id(),
                ProblemKind.SCHEDULE.id(),
                ProblemKind.SELECTOR_BLOCKED.id(),
                ProblemKind.SELECTOR_FAILING.id());
    }

    private void assertOneProblem(String kind, String part) {
        assertEquals(List.of(kind), problems().stream().map(Problem::kind).toList());
        assertTrue(problems().getFirst().message().contains(part), problems()::toString);
    }

    private long events(NewsKind kind) {
        return tables.news().rows().stream().filter(row -> row.kind() == kind).count();
    }

    private void runAllJobs(String failure) {
        cluster.accepted(new Command.RegisterRunner(1, "r1"));
        cluster.now += 1000;
        for (JobRow job : tables.jobs().rows()) {
            cluster.accepted(new Command.StartJob(job.id(), job.state().epoch(), 1, cluster.now));
            cluster.accepted(
                    new Command.EndJob(
                            job.id(), job.state().epoch() + 1, failure.isEmpty(), failure));
        }
    }

    @Test
    void volumesGetTheirSchedulesWheneverTheyBeginToMatch() {
        VolumeId early = create("early", GOLD);
        VolumeId labelled = create("labelled", Map.of());
        create("silver", Map.of("tier", "silver"));
        set(GOLD, SNAPSHOTS);
        set(GOLD, BACKUPS);
        VolumeId late = create("late", Map.of("tier", "gold", "team", "a"));
        cluster.accepted(new Command.SetLabels("labelled", GOLD, Set.of()));
        settle();

        Set<List<VolumeId>> expected = Set.of(List.of(early), List.of(labelled), List.of(late));
        assertEquals(
                expected, Set.copyOf(tables.jobs().rows().stream().map(JobRow::volumes).toList()));
        assertEquals(
                expected,
                Set.copyOf(tables.schedules().rows().stream().map(ScheduleRow::volumes).toList()));
        assertEquals(BACKUPS.backup().orElseThrow(), jobs(late).getFirst().task());
        assertEquals(0, events(NewsKind.BACKUP_SCHEDULED));
    }

    @Test
    void settingASelectorAgainChangesNothingAndNewSettingsKeepTheSchedules() {
        VolumeId db = create("db", GOLD);
        set(GOLD, BACKUPS);
        runAllJobs("");
        JobRow before = jobs(db).getFirst();

        set(GOLD, BACKUPS);
        assertEquals(1, events(NewsKind.SELECTOR_SET));

        set(GOLD, ScheduleSettings.ofBackups(HOURLY, before.task(), Optional.of(DAILY.every())));
        assertEquals(
                List.of(
                        new JobRow(
                                before.id(),
                                List.of(db),
                                ScheduleSettings.ofBackups(HOURLY, before.task(), Optional.empty()),
                                before.state())),
                jobs(db));
        assertEquals(Optional.of(DAILY.every()), DrillRule.period(tables, before.id()));

        set(GOLD, ScheduleSettings.ofBackups(HOURLY, before.task(), Optional.empty()));
        assertEquals(Optional.empty(), DrillRule.period(tables, before.id()));
    }

    @Test
    void aVolumeThatStopsMatchingKeepsItsSnapshots() {
        VolumeId db = create("db", GOLD);
        create("log", GOLD);
        set(GOLD, SNAPSHOTS);
        set(GOLD, BACKUPS);
        new Schedules().due(tables, cluster.now, 0).forEach(cluster::accepted);
        tables.snapshots().rows().forEach(row -> cluster.take(row.volume(), row.id()));
        List<SnapshotRow> snapshots = tables.snapshots().rows();
        assertEquals(2, snapshots.size());

        cluster.accepted(unlabel("db", "tier"));
        settle();
        assertEquals(List.of(), jobs(db));
        assertEquals(1, tables.schedules().rows().size());
        assertEquals(2, events(NewsKind.SELECTOR_UNMATCHED));

        selectors()
                .forEach(status -> cluster.accepted(new Command.RemoveSelector(status.row().id())));
        settle();
        assertEquals(List.of(), tables.jobs().rows());
        assertEquals(List.of(), tables.schedules().rows());
        assertEquals(snapshots, tables.snapshots().rows());
        assertEquals(2, events(NewsKind.SELECTOR_UNMATCHED));
    }

    @Test
    void aVolumesOwnScheduleTakesPrecedenceUntilItIsRemoved() {
        VolumeId db = create("db", GOLD);
        set(GOLD, BACKUPS);
        long id = jobs(db).getFirst().id();
        cluster.refused(
                ErrorCode.CONFLICT,
                "'ashlar backup unschedule --label tier=gold'",
                new Command.RemoveJob(id));

        cluster.accepted(ApiCluster.job("db"));
        set(GOLD, backups(DAILY, BackupTask.Keep.ALL));
        assertEquals(List.of(HOURLY), jobs(db).stream().map(JobRow::recurrence).toList());
        assertEquals(1, selectors().getFirst().own());

        cluster.accepted(new Command.RemoveJob(id));
        settle();
        assertEquals(List.of(DAILY), jobs(db).stream().map(JobRow::recurrence).toList());
    }

    @Test
    void aScheduleOfSeveralVolumesReplacesTheDerivedOnesAndOutlivesTheSelector() {
        List<VolumeId> both = List.of(create("db", GOLD), create("log", GOLD));
        set(GOLD, BACKUPS);
        set(GOLD, SNAPSHOTS);

        cluster.accepted(ApiCluster.job("db", "log"));
        cluster.accepted(ApiCluster.schedule("db", "log"));
        selectors()
                .forEach(status -> cluster.accepted(new Command.RemoveSelector(status.row().id())));
        settle();

        assertEquals(List.of(both), tables.jobs().rows().stream().map(JobRow::volumes).toList());
        assertEquals(
                List.of(both),
                tables.schedules().rows().stream().map(ScheduleRow::volumes).toList());
    }

    @Test
    void severalSelectorsGiveTheShortestPeriodAndTheLongestRetention() {
        VolumeId db = create("db", Map.of("tier", "gold", "team", "a"));
        set(GOLD, BACKUPS);
        set(TEAM, backups(HOURLY, new BackupTask.Keep(1, 0, 2, 0, 0)));
        set(GOLD, SNAPSHOTS);
        set(TEAM, ScheduleSettings.ofSnapshots(HOURLY, 5));

        assertEquals(List.of(HOURLY), jobs(db).stream().map(JobRow::recurrence).toList());
        assertEquals(new BackupTask.Keep(1, 0, 8, 0, 0), jobs(db).getFirst().task().keep());
        assertEquals(
                List.of(5), tables.schedules().rows().stream().map(ScheduleRow::keep).toList());

        set(GOLD, backups(DAILY, BackupTask.Keep.ALL));
        assertEquals(BackupTask.Keep.ALL, jobs(db).getFirst().task().keep());
    }

    @Test
    void aSelectorWithoutAKeyDoesNotTurnOffTheEncryptionOfAnother() {
        VolumeId db = create("db", Map.of("tier", "gold", "team", "a"));
        BackupTask encrypted = new BackupTask("/store", "/key", BackupTask.Keep.ALL);
        set(GOLD, BACKUPS);
        set(TEAM, ScheduleSettings.ofBackups(DAILY, encrypted, Optional.empty()));
        assertEquals(encrypted, jobs(db).getFirst().task());

        set(GOLD, backups(HOURLY, BackupTask.Keep.ALL));
        assertEquals(HOURLY, jobs(db).getFirst().recurrence());
        assertEquals(encrypted, jobs(db).getFirst().task());
    }

    @Test
    void aScheduleFollowsARenameButNotACloneAndEndsWithItsVolume() {
        VolumeId db = create("db", GOLD);
        set(GOLD, BACKUPS);
        List<JobRow> before = tables.jobs().rows();
        cluster.snapshot(db);

        cluster.accepted(ApiCluster.cloneOf("db", "copy"));
        cluster.accepted(new Command.RenameVolume("db", "main", false));
        settle();
        assertEquals(before, tables.jobs().rows());

        cluster.accepted(new Command.DeleteVolume("main", true, false, true));
        set(GOLD, SNAPSHOTS);
        assertEquals(List.of(), tables.jobs().rows());
        assertEquals(List.of(0L, 0L), selectors().stream().map(SelectorStatus::matching).toList());
    }

    @Test
    void aVolumeGetsNoScheduleUntilItsRestoreIsComplete() {
        set(GOLD, BACKUPS);
        VolumeId db = create("db", Map.of("tier", "gold", Labels.RESTORING, "1"));
        settle();
        assertOneProblem(ProblemKind.SELECTOR_BLOCKED.id(), "a restore has not finished");

        UUID attempt = new UUID(1, 1);
        cluster.accepted(
                LongOperation.startRewrite(cluster.row(db), attempt, RewriteAttempt.BACKUP, false));
        cluster.accepted(unlabel("db", Labels.RESTORING));
        settle();
        assertEquals(List.of(), jobs(db));
        assertEquals(List.of(), problems());
        assertEquals(1, selectors().getFirst().waiting());

        cluster.accepted(
                new Command.EndRewrite(
                        db,
                        tables.rewrites().get(db).orElseThrow().attempt(),
                        RewriteRow.End.ABANDONED));
        settle();
        assertEquals(1, jobs(db).size());
    }

    @Test
    void anEncryptedVolumeIsAProblemUntilTheSelectorHasAKey() {
        VolumeId db = create("db", GOLD);
        WrappedKey key =
                new WrappedKey(
                        new UUID(3, 4), new MasterId("2026", "0123456789abcdef"), "c2VhbGVk");
        tables.put(
                Schema.VOLUMES,
                db,
                cluster.row(db).withPolicy(cluster.row(db).policy().withKey(Optional.of(key))));

        set(GOLD, BACKUPS);
        assertEquals(List.of(), jobs(db));
        assertOneProblem(
                ProblemKind.SELECTOR_BLOCKED.id(),
                "backups to /store for volume 'db': the backups of an encrypted");

        set(
                GOLD,
                ScheduleSettings.ofBackups(
                        DAILY,
                        new BackupTask("/store", "/key", BackupTask.Keep.ALL),
                        Optional.empty()));
        assertEquals(1, jobs(db).size());
        assertEquals(List.of(), problems());
    }

    @Test
    void aScheduleContinuesWithItsOldSettingsIfTheNewOnesKeepTooManySnapshots() {
        create("db", GOLD);
        set(GOLD, SNAPSHOTS);
        cluster.accepted(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofSnapshots(new Recurrence(DAILY.every(), 0), 200),
                        0));

        set(GOLD, ScheduleSettings.ofSnapshots(HOURLY, 49));
        assertEquals(2, tables.schedules().rows().getFirst().keep());
        assertOneProblem(ProblemKind.SELECTOR_BLOCKED.id(), "lower a --keep");

        cluster.accepted(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofSnapshots(new Recurrence(DAILY.every(), 0), 199),
                        0));
        settle();
        assertEquals(49, tables.schedules().rows().getFirst().keep());
        assertEquals(List.of(), problems());
    }

    @Test
    void loweringTheKeepOfANewerSelectorUnblocksAnOlderOne() {
        create("db", GOLD);
        set(GOLD, ScheduleSettings.ofSnapshots(HOURLY, 100));
        set(GOLD, ScheduleSettings.ofSnapshots(DAILY, 100));
        set(GOLD, ScheduleSettings.ofSnapshots(HOURLY, 200));
        assertOneProblem(ProblemKind.SELECTOR_BLOCKED.id(), "lower a --keep");

        set(GOLD, ScheduleSettings.ofSnapshots(DAILY, 10));

        assertEquals(
                List.of(200, 10),
                tables.schedules().rows().stream().map(ScheduleRow::keep).toList());
        assertEquals(List.of(), problems());
    }

    @Test
    void volumesBeyondTheLimitAreAProblemUntilThereIsRoom() {
        ScheduleCounts.add(tables, ScheduleCounts.JOBS, ScheduleCounts.MAX_JOBS - 1);
        List.of("a", "b", "c").forEach(name -> create(name, GOLD));

        set(GOLD, BACKUPS);
        assertOneProblem(
                ProblemKind.SELECTOR_BLOCKED.id(), "2 volumes (b, c): a cluster has at most 20000");
        cluster.refused(ErrorCode.INVALID, ApiCluster.job("b"));

        cluster.accepted(new Command.DeleteVolume("a", false));
        settle();
        assertOneProblem(ProblemKind.SELECTOR_BLOCKED.id(), "volume 'c'");
    }

    @Test
    void aMissingStoreIsOneEventAndOneProblem() {
        IntStream.range(0, 5).forEach(n -> create("v" + n, GOLD));
        set(GOLD, BACKUPS);

        runAllJobs("/store does not exist");
        runAllJobs("/store is not mounted");
        assertEquals(1, events(NewsKind.BACKUP_FAILED));
        assertOneProblem(
                ProblemKind.SELECTOR_FAILING.id(),
                "5 volumes (v0, v1, v2, ...); for example, the scheduled backup of volume 'v0' to /store failed: /store is not mounted");
        assertEquals(
                List.of("v4"),
                ((Answer.ScheduleProblems)
                                cluster.catalog.ask(new Query.ListScheduleProblems("v4")))
                        .problems().stream().map(Problem::subject).toList());

        runAllJobs("");
        assertEquals(1, events(NewsKind.BACKUP_RECOVERED));
        assertEquals(List.of(), problems());
    }

    @Test
    void onlyAnAdministratorWithdrawsAVolumeFromABackupSelector() {
        long tenant = cluster.token("tenant", Role.VOLUMES, "t-", Quota.NONE);
        long admin = cluster.token("admin", Role.ADMIN, "", Quota.NONE);
        cluster.accepted(ApiCluster.as(admin, new Command.SetSelector(GOLD, BACKUPS)));
        VolumeId db = create("t-db", Map.of("tier", "gold", "team", "a"));

        for (Command command :
                List.of(
                        unlabel("t-db", "tier"),
                        new Command.SetLabels("t-db", Map.of("tier", "none"), Set.of()),
                        ApiCluster.job("t-db"),
                        ApiCluster.job(Optional.of(DAILY.every()), "t-db"),
                        new Command.SetSelector(TEAM, SNAPSHOTS),
                        new Command.RemoveSelector(selectors().getFirst().row().id()))) {
            cluster.refused(ErrorCode.DENIED, ApiCluster.as(tenant, command));
        }
        settle();
        cluster.refused(
                ErrorCode.CONFLICT,
                ApiCluster.as(tenant, new Command.RemoveJob(jobs(db).getFirst().id())));
        cluster.accepted(ApiCluster.as(tenant, unlabel("t-db", "team")));
        cluster.accepted(ApiCluster.as(admin, unlabel("t-db", "tier")));
    }

    @Test
    void derivedSnapshotsCountAgainstTheQuota() {
        cluster.accepted(
                ApiCluster.newToken(
                        "tenant", Role.VOLUMES, "t-", Quota.NONE, new StorageQuota(0, 1, 0)));
        List.of("t-a", "t-b", "t-c").forEach(name -> create(name, GOLD));
        set(GOLD, SNAPSHOTS);

        long late = HOURLY.next(cluster.now) - 1;
        new Schedules().due(tables, late, 0).forEach(cluster::accepted);

        assertEquals(1, tables.snapshots().rows().size());
        assertOneProblem(ProblemKind.SELECTOR_FAILING.id(), "has a quota of 1 snapshots");
        assertEquals(1, events(NewsKind.SCHEDULE_FAILED));
    }

    @Test
    void aRequestForOneScheduleDoesNotReadThoseOfOtherVolumes() {
        long admin = cluster.token("admin", Role.ADMIN, "", Quota.NONE);
        IntStream.range(0, 100).forEach(n -> create("v" + n, GOLD));
        set(GOLD, SNAPSHOTS);
        set(GOLD, BACKUPS);

        for (Command command : List.of(ApiCluster.job("v0"), ApiCluster.schedule("v0"))) {
            CountedTables counted = new CountedTables(tables);
            GroupState group = Cluster.leader(Cluster.able(tables), cluster.now);
            assertInstanceOf(
                    Plan.Proposed.class,
                    Planner.plan(counted.view(), group.view(), ApiCluster.as(admin, command)));
            long rows = counted.rows();
            assertTrue(rows < 100, rows + " rows");
        }
    }

    @Test
    void invalidSelectorsAreRefused() {
        for (Command command :
                List.of(
                        new Command.SetSelector(Map.of(), SNAPSHOTS),
                        new Command.SetSelector(Map.of("a b", "c"), SNAPSHOTS),
                        new Command.SetSelector(Map.of(RewriteRow.LABEL, "c"), SNAPSHOTS),
                        new Command.SetSelector(GOLD, ScheduleSettings.ofSnapshots(HOURLY, 0)),
                        new Command.SetSelector(GOLD, ScheduleSettings.ofSnapshots(HOURLY, 250)),
                        new Command.SetSelector(
                                GOLD,
                                backups(
                                        new Recurrence(Period.parse("60w"), 0),
                                        BackupTask.Keep.ALL)))) {
            cluster.refused(ErrorCode.INVALID, command);
        }
        for (int n = 0; n < SelectorRow.MAX_SELECTORS; n++) {
            cluster.accepted(new Command.SetSelector(Map.of("n", "v" + n), SNAPSHOTS));
        }
        cluster.refused(ErrorCode.INVALID, new Command.SetSelector(GOLD, SNAPSHOTS));
    }

    @Test
    void anImportContinuesWithTheChangesThatWereNotApplied() {
        create("db", GOLD);
        set(GOLD, BACKUPS);
        JobRow job = tables.jobs().rows().getFirst();
        VolumeId late = create("late", GOLD);

        Tables imported = cluster.imported();
        for (Command command : SelectorSync.due(imported)) {
            Applier.apply(imported, eventOf(Planner.plan(imported, LeaderView.NOTHING, command)));
        }

        assertEquals(job, imported.jobs().rows().getFirst());
        assertTrue(SelectorRule.isDerived(imported, job));
        assertEquals(List.of(late), imported.jobs().rows().getLast().volumes());
    }

    /** Adds schedules that have never run, without the checks of a command. */
    private void addDueSchedules(int count) {
        List<VolumeId> volumes = List.of(create("db", Map.of()));
        for (long id = 100; id < 100 + count; id++) {
            tables.put(
                    Schema.SCHEDULES,
                    id,
                    new ScheduleRow(
                            id,
                            volumes,
                            ScheduleSettings.ofSnapshots(new Recurrence(new Period(60 * id), 0), 1),
                            0,
                            ""));
        }
    }

    /** Returns the schedules that two polls start, if all their commands are refused. */
    private long countProposedInTwoPolls() {
        Schedules schedules = new Schedules();
        return IntStream.range(0, 2)
                .boxed()
                .flatMap(poll -> schedules.due(tables, cluster.now, poll).stream())
                .filter(Command.FireSchedule.class::isInstance)
                .distinct()
                .count();
    }

    @Test
    void runsThatAreRefusedDoNotHoldUpOtherSchedules() {
        addDueSchedules(300);
        assertEquals(300, countProposedInTwoPolls());
    }

    @Test
    void runsThatWaitDoNotDependOnThePageThatAPollReads() {
        addDueSchedules(Sweep.PAGE);
        assertEquals(2 * 256, countProposedInTwoPolls());
    }

    @Test
    void thousandsOfVolumesAreServedInBoundedSteps() {
        int count = Sweep.PAGE + 300;
        IntStream.range(0, count).forEach(n -> create("v" + n, GOLD));
        set(GOLD, SNAPSHOTS);
        set(GOLD, BACKUPS);
        assertEquals(count, tables.jobs().rows().size());

        CountedTables counted = new CountedTables(tables);
        assertEquals(List.of(), SelectorSync.due(counted.view()));
        assertTrue(counted.rows() < 10);
        create("late", GOLD);
        assertInstanceOf(
                Plan.Proposed.class,
                Planner.plan(counted.view(), LeaderView.NOTHING, new Command.ApplySelectors()));
        assertTrue(counted.rows() < 50);
        cluster.accepted(new Command.DeleteVolume("late", false));

        // No snapshot is ever taken here, as if all volumes were unavailable.
        Schedules schedules = new Schedules();
        long nanos = 0;
        for (int poll = 0; poll < 20; poll++) {
            List<Command> due =
                    schedules.due(tables, cluster.now, nanos).stream()
                            .filter(Command.FireSchedule.class::isInstance)
                            .toList();
            assertTrue(due.size() <= 256);
            due.forEach(cluster::accepted);
            if (poll == 0) {
                assertEquals(List.of(), schedules.due(tables, cluster.now, nanos));
            }
            nanos += Duration.ofSeconds(11).toNanos();
        }
        assertEquals(count, tables.snapshots().rows().size());

        // Only the last job is due, and the first poll does not read it.
        JobRow last = tables.jobs().rows().getLast();
        tables.jobs().rows().stream()
                .filter(job -> job.id() != last.id())
                .forEach(job ->
                        tables.put(
                                Schema.JOBS,
                                job.id(),
                                job.with(job.state().start(1, "r1", cluster.now).succeed(""))));
        cluster.accepted(new Command.RegisterRunner(1, "r1"));
        JobScheduler scheduler = new JobScheduler(() -> 0);
        scheduler.heard(new Query.RunnerHeartbeat(1, false));
        assertEquals(List.of(), scheduler.due(tables, cluster.now, 0));
        for (int poll = 0; poll < 2; poll++) {
            assertEquals(
                    List.of(new Command.StartJob(last.id(), 0, 1, cluster.now)),
                    scheduler.due(tables, cluster.now, 0));
        }
    }
}
