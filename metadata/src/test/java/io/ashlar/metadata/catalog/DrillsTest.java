package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertContains;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.enterMaintenance;
import static io.ashlar.metadata.catalog.Cluster.observed;
import static io.ashlar.metadata.catalog.Cluster.snapshotSelector;
import static io.ashlar.metadata.catalog.Cluster.spaceReport;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.periodic.SpaceRelief;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Restore drills in the tables: when they are due, and the life of their temporary volumes. */
class DrillsTest extends CatalogFixture {

    private static final long CAPACITY = 100 * GIB;
    private static final Optional<Period> WEEKLY = Optional.of(Period.parse("7d"));
    private static final MasterId MASTER = new MasterId("2026", "0123456789abcdef");
    private static final WrappedKey KEY = new WrappedKey(new UUID(3, 4), MASTER, "c2VhbGVk");

    private final Map<ServerId, ServerReport> reports = new HashMap<>();
    private final VolumeId db;
    private final long job;

    DrillsTest() {
        now = Instant.parse("2026-12-23T13:10:00Z").toEpochMilli();
        for (int n = 1; n <= 3; n++) {
            accepted(Cluster.register(n, 1, "zone-" + n, CAPACITY));
            report(n, CAPACITY);
        }
        VolumePolicy policy = new VolumePolicy(2, 1).withKey(Optional.of(KEY));
        db = volumeAfter(createVolume("db", 8 * GIB, 4 * GIB, policy)).id();
        job = ((Answer.Jobs) accepted(schedule(WEEKLY))).jobs().getFirst().id();
        accepted(new Command.RegisterRunner(1, "r1"));
        accepted(new Command.RegisterRunner(2, "r2"));
    }

    private Command schedule(Optional<Period> drillEvery) {
        return new Command.SetSchedule(
                List.of("db"),
                ScheduleSettings.ofBackups(
                        new Recurrence(Period.parse("52w"), 0),
                        new BackupTask("/backups", "/key", BackupTask.Keep.ALL),
                        drillEvery),
                now);
    }

    private void report(int n, long free) {
        ServerReport report = spaceReport(n, CAPACITY - free, free).withMasterKeys(Set.of(MASTER));
        reports.put(Cluster.server(n), report);
        heartbeat(n, report);
    }

    private void pass(Duration time) {
        now += time.toMillis();
    }

    private void backUp() {
        pass(Duration.ofSeconds(1));
        long epoch = tables.jobs().get(job).orElseThrow().state().epoch();
        accepted(new Command.StartJob(job, epoch, 1, now));
        accepted(new Command.EndJob(job, epoch + 1, true, ""));
    }

    private DrillRow row() {
        return tables.table(Schema.DRILLS).get(job).orElseThrow();
    }

    private boolean isOffered(long runner) {
        return !((Answer.Drills) catalog.ask(new Query.NextDrill(runner))).drills().isEmpty();
    }

    private DrillRun start() {
        DrillRun run = new DrillRun(job, row().state().epoch() + 1, 1);
        accepted(new Command.StartDrill(run));
        return run;
    }

    private Command creation(DrillRun run, long bytesInEachExtent) {
        return new Command.CreateDrillVolume(
                run, UUID.randomUUID(), db, 8 * GIB, List.of(bytesInEachExtent, bytesInEachExtent));
    }

    private VolumeView startWithVolume() {
        backUp();
        return Cluster.view(accepted(creation(start(), GIB)));
    }

    private static List<ServerId> servers(VolumeView view) {
        return view.locations().values().stream()
                .map(LocationRow::server)
                .distinct()
                .sorted()
                .toList();
    }

    private String problem() {
        return problemsOf(ProblemKind.DRILL.id()).stream()
                .map(Problem::message)
                .collect(Collectors.joining());
    }

    private List<Command> stops() {
        return new SpaceRelief().due(tables, observed(reports), 0);
    }

    @Test
    void theFirstDrillFollowsTheFirstBackupAndTheNextComesAPeriodLater() {
        assertFalse(isOffered(1));
        refused(ErrorCode.CONFLICT, "ashlar backup run db", new Command.RequestDrill(job, 0));
        backUp();
        assertTrue(isOffered(1));
        assertFalse(isOffered(3), "this runner has no session");
        DrillRun run = start();
        assertFalse(isOffered(2));
        refused(ErrorCode.CONFLICT, new Command.StartDrill(new DrillRun(job, 1, 2)));
        done(new Command.StartDrill(run));
        accepted(new Command.EndDrill(run, "", false));
        done(new Command.EndDrill(run, "", false));
        assertEquals(List.of(NewsKind.DRILL_SUCCEEDED), eventKinds("DRILL.*"));

        pass(Duration.ofDays(7).minusSeconds(1));
        assertFalse(isOffered(1));
        pass(Duration.ofSeconds(1));
        assertTrue(isOffered(1));
    }

    @Test
    void aDrillLeavesItsRunnerFreeForBackups() {
        startWithVolume();
        pass(Duration.ofSeconds(1));
        accepted(new Command.RequestJob(job, 1));
        JobScheduler leader = new JobScheduler(() -> 0);
        leader.heard(new Query.RunnerHeartbeat(1, false));
        assertEquals(List.of(new Command.StartJob(job, 1, 1, now)), leader.due(tables, now, 0));
    }

    @Test
    void backupsOfAnEarlierReleasesRunnerDoNotCountAsDrills() {
        pass(Duration.ofDays(15));
        assertContains(problem(), "has not made a backup yet");
        backUp();
        assertContains(problem(), "is overdue (every 1w): no runner is free to run it");
    }

    @Test
    void damageStaysVisibleUntilADrillSucceeds() {
        backUp();
        accepted(new Command.EndDrill(start(), "a pack is missing", true));
        backUp();
        accepted(schedule(Optional.of(Period.parse("1d"))));
        DrillRun second = start();
        assertContains(
                problem(),
                "a pack is missing; make a new backup with 'ashlar backup run db --store /backups'");
        accepted(new Command.EndDrill(second, "the store hangs", false));
        assertContains(problem(), "the store hangs; an earlier drill found that a pack is missing");
        accepted(new Command.EndDrill(start(), "", false));
        assertEquals("", problem());
        assertEquals(
                List.of(NewsKind.DRILL_FAILED, NewsKind.DRILL_FAILED, NewsKind.DRILL_SUCCEEDED),
                eventKinds("DRILL.*"));
    }

    @Test
    void aFailedDrillIsRetriedWithBackoffAndPreferablyByAnotherRunner() {
        backUp();
        for (int minutes : List.of(1, 4, 16, 64, 256, 720, 720)) {
            accepted(new Command.EndDrill(start(), "no key", false));
            pass(Duration.ofMinutes(minutes).minusSeconds(1));
            assertFalse(isOffered(2));
            pass(Duration.ofSeconds(1));
            assertTrue(isOffered(2));
            assertFalse(isOffered(1));
            pass(Duration.ofSeconds(5));
            assertTrue(isOffered(1));
        }
        assertEquals(List.of(NewsKind.DRILL_FAILED), eventKinds("DRILL.*"));
    }

    @Test
    void aScheduleWithoutAPeriodIsDrilledOnlyOnRequest() {
        backUp();
        accepted(schedule(Optional.empty()));
        assertFalse(isOffered(1));
        accepted(new Command.RequestDrill(job, 0));
        assertTrue(isOffered(1));
        accepted(new Command.EndDrill(start(), "no key", false));
        accepted(schedule(Optional.empty()));
        pass(Duration.ofDays(100));
        assertFalse(isOffered(1));
        assertContains(problem(), "no key");
        refused(ErrorCode.INVALID, schedule(Optional.of(Period.parse("367d"))));
    }

    @Test
    void theVolumeHasTheKeyOfItsSourceAndARepeatedCommandCreatesNoSecond() {
        backUp();
        Command create = creation(start(), GIB);
        Answer first = accepted(create);
        assertEquals(
                new VolumePolicy(1, 1).withKey(Optional.of(KEY)),
                Cluster.view(first).volume().policy());
        assertEquals(first, accepted(create));
        accepted(creation(row().run().orElseThrow(), GIB));
        assertEquals(2, tables.volumes().rows().size(), "the next volume replaces it");
    }

    @Test
    void theVolumeIsNoUsersVolume() {
        accepted(ApiCluster.newToken("all", Role.VOLUMES, "", new Quota(100 * GIB, 2)));
        VolumeRow volume = startWithVolume().volume();
        String name = volume.name();

        assertEquals(List.of("db"), volumeNames(new Query.ListVolumes()));
        assertEquals(1, status().volumes());
        assertEquals(List.of(new Quota(8 * GIB, 1)), tables.table(Schema.PREFIX_USAGE).rows());
        assertEquals(List.of(1L), tables.table(Schema.KEY_USE).rows());
        assertInstanceOf(Answer.Volume.class, catalog.ask(new Query.ShowVolume(name, false, true)));
        refused(ErrorCode.INVALID, Cluster.createVolume(name, GIB, 1));
        refused(ErrorCode.INVALID, new Command.RenameVolume("db", name, true));
        refused(ErrorCode.IN_USE, new Command.GrowVolume(volume.id(), 9 * GIB));
        for (Command command :
                List.of(
                        new Command.DeleteVolume(name, true),
                        new Command.RenameVolume(name, "mine", true),
                        new Command.SetLabels(name, Map.of("tier", "gold"), Set.of()),
                        new Command.PublishVolume(name, "host", false, false),
                        new Command.SetSchedule(
                                List.of(name),
                                ScheduleSettings.ofSnapshots(
                                        new Recurrence(Period.parse("1h"), 0), 1),
                                0),
                        Cluster.planSnapshot(UUID.randomUUID(), name, "s", now))) {
            refused(ErrorCode.NOT_FOUND, command);
        }
        done(new Command.DeleteDrillVolume(row().run().orElseThrow(), db));
        assertEquals(2, tables.volumes().rows().size());
    }

    @Test
    void noSelectorMatchesTheVolume() {
        Map<String, String> gold = Map.of("tier", "gold");
        accepted(new Command.SetLabels("db", gold, Set.of()));
        startWithVolume();
        accepted(snapshotSelector(gold, Period.parse("1h")));
        accepted(new Command.ApplySelectors());
        assertEquals(
                List.of(List.of(db)),
                tables.schedules().rows().stream().map(ScheduleRow::volumes).toList());
    }

    @Test
    void theVolumeRaisesNoAlarmAndPreventsNoMaintenance() {
        accepted(Cluster.register(4, 1, "zone-4", CAPACITY));
        report(4, CAPACITY);
        List.of(1, 2, 3).forEach(n -> report(n, 10 * GIB));
        assertEquals(List.of(Cluster.server(4)), servers(startWithVolume()));

        accepted(enterMaintenance(4, MaintenanceWindow.Check.SPARE_COPY));
        accepted(new Command.ExitMaintenance(Cluster.server(4)));
        expire(4);
        assertEquals(new Answer.Outages(0, 0), catalog.ask(new Query.CountOutages()));
        assertEquals(0, status().extentsBelowPolicy());
        assertFalse(
                (status().problems() + " " + tables.news().rows()).contains(DrillVolume.PREFIX));
    }

    @Test
    void theVolumeGoesOnlyWhereClientsKeepTheirSpace() {
        backUp();
        DrillRun run = start();
        report(1, 11 * GIB);
        report(2, 10 * GIB);
        report(3, 12 * GIB);
        String why = refused(ErrorCode.NO_SPACE, creation(run, 2 * GIB));
        assertContains(why, "no room for a temporary copy of volume 'db'", "kept for clients");

        report(1, 12 * GIB);
        assertEquals(
                List.of(Cluster.server(1), Cluster.server(3)),
                servers(Cluster.view(accepted(creation(run, 2 * GIB)))));
        assertFalse(SpaceRule.of(tables, observed(reports)).fits(Cluster.device(1), 1));
        assertEquals(List.of(), stops());

        report(2, GIB);
        assertEquals(List.of(), stops(), "the drill has nothing on this device");
        report(3, 6 * GIB);
        stops().forEach(this::accepted);
        assertContains(problem(), "clients need the remaining space");
        assertEquals(1, tables.volumes().rows().size());
    }

    @Test
    void aDrillGivesUpItsSpaceForARepair() {
        startWithVolume();
        ServerId lost = servers(Views.volume(tables, db).orElseThrow()).getFirst();
        accepted(new Command.ExpireServer(lost, 1));
        assertEquals(List.of(), stops());
        List.of(1, 2, 3).forEach(n -> report(n, 9 * GIB));
        stops().forEach(this::accepted);
        assertContains(problem(), "the repair of a volume waits for space");
    }

    enum Ending {
        SUCCESS,
        FAILURE,
        DEAD_RUNNER,
        STOPPED_RUNNER,
        UNSCHEDULED,
        DRILLS_OFF,
        SOURCE_DELETED
    }

    @ParameterizedTest
    @EnumSource
    void whateverEndsADrillDeletesItsVolumeAndFencesItsRunner(Ending ending) {
        List<Usage> before = tables.usage().rows();
        VolumeId temporary = startWithVolume().volume().id();
        DrillRun run = row().run().orElseThrow();
        accepted(acquireLease(temporary, 1));

        accepted(
                switch (ending) {
                    case SUCCESS -> new Command.EndDrill(run, "", false);
                    case FAILURE -> new Command.EndDrill(run, "no key", false);
                    case DEAD_RUNNER -> new Command.RemoveRunner(1, true);
                    case STOPPED_RUNNER -> new Command.RemoveRunner(1, false);
                    case UNSCHEDULED -> new Command.RemoveJob(job);
                    case DRILLS_OFF -> schedule(Optional.empty());
                    case SOURCE_DELETED -> new Command.DeleteVolume("db", true).permanently();
                });

        assertEquals(Optional.empty(), tables.volumes().get(temporary));
        assertEquals(List.of(), tables.table(Schema.HELD).rows());
        assertEquals(List.of(), tables.table(Schema.RUNNING_DRILLS).rows());
        assertEquals(ending != Ending.SOURCE_DELETED, before.equals(tables.usage().rows()));
        assertEquals(ending == Ending.DEAD_RUNNER || ending == Ending.STOPPED_RUNNER, isOffered(2));
        refused(ErrorCode.FENCED, creation(run, GIB));
        if (ending != Ending.SUCCESS) {
            refused(ErrorCode.FENCED, new Command.EndDrill(run, "", false));
        }
    }

    @Test
    void importedTablesStillHideTheVolumeAndDeleteItWithItsRunner() {
        VolumeId temporary = startWithVolume().volume().id();
        Tables imported = imported();
        assertEquals(List.of(db), imported.names().rows());

        Applier.apply(
                imported, new Event.RunnerRemoved(1, "runner 'r1' stopped sending heartbeats"));
        assertEquals(Optional.empty(), imported.volumes().get(temporary));
    }
}
