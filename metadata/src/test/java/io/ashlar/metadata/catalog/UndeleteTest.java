package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.advertiseNvme;
import static io.ashlar.metadata.catalog.Cluster.snapshotSelector;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.catalog.periodic.DeletedVolumeExpiry;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.MachineRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the undelete period and delete protection in the tables. */
class UndeleteTest {

    private static final long HOUR_MILLIS = 3_600_000;
    private static final Map<String, String> GOLD = Map.of("tier", "gold");
    private static final Command.DeleteVolume DELETE = new Command.DeleteVolume("db", false, true);

    private final ApiCluster c = new ApiCluster();
    private final DeletedVolumeExpiry expiry = new DeletedVolumeExpiry(0, 0);
    private final VolumeId db = c.make("db");
    private final Command undelete = new Command.UndeleteVolume(db, "");
    private final Command purge = new Command.PurgeVolume(db, 0, "");

    @BeforeEach
    void keepsVolumesForAnHour() {
        c.accepted(period("1h"));
    }

    /** An import checks the rows, and builds the indexes anew. */
    @AfterEach
    void theTablesAreConsistent() {
        Tables imported = c.imported();
        for (TableSpec<?, ?> spec :
                List.of(
                        Schema.DELETED_VOLUMES,
                        Schema.VOLUME_SETTINGS,
                        Schema.DELETION_SETTINGS,
                        Schema.NAMES,
                        Schema.FORMER_NAMES,
                        Schema.PUBLISHED,
                        Schema.VOLUME_SCHEDULES,
                        Schema.SCHEDULE_COUNTS)) {
            assertEquals(imported.table(spec).rows(), c.tables.table(spec).rows(), spec.name());
        }
        assertEquals(imported.tally().volumes(), c.tables.tally().volumes());
    }

    private static Command period(String text) {
        return new Command.ConfigureDeletion(
                DeletionSettings.of(Optional.of(Period.parse(text)), false));
    }

    private List<Command> due(Tables tables, long millis) {
        return expiry.due(tables, millis, millis * 1_000_000);
    }

    private void pass(long millis) {
        c.now += millis;
        due(c.tables, c.now).forEach(c::accepted);
    }

    private boolean exists(VolumeId id) {
        return c.tables.volumes().get(id).isPresent();
    }

    private List<SnapshotRow> listedSnapshots() {
        return new SnapshotPages(query -> (Answer.Snapshots) c.catalog.ask(query)).all();
    }

    @ParameterizedTest
    @CsvSource({
        // the row of release 0.3.0, whether init has made the cluster, and the period in effect
        "1d, true, true, 1d",
        "7d, true, false, 7d",
        "7d, false, false, 7d",
        ", true, false,",
        ", true, true,",
        ", false, true,",
        ", false, false, 1d"
    })
    void storedDefaultsOfTheEarlierReleaseAreNoChoice(
            @Nullable String stored, boolean forSpace, boolean init, @Nullable String period) {
        DeletionSettings row =
                DeletionSettings.of(Optional.ofNullable(stored).map(Period::parse), forSpace);
        assertTrue(c.applies(new Event.DeletionConfigured(row)));
        if (init) {
            c.tables
                    .table(Schema.MACHINES)
                    .put(MachineRule.KEY, new MachineList(1, "c".repeat(64), 120_000, List.of()));
        }
        assertEquals(
                DeletionSettings.of(Optional.ofNullable(period).map(Period::parse), false),
                DeletionRule.settings(c.tables));

        c.accepted(new Command.ConfigureDeletion(row));
        assertEquals(row, DeletionRule.settings(c.imported()));
    }

    @Test
    void onlySettingsThatLoseDataWaitForTheUpgrade() {
        assertEquals(14, c.plan(period("7d")).level());
        assertEquals(17, c.plan(Cluster.NO_UNDELETE).level());
    }

    @Test
    void aVolumeComesBackWhole() {
        c.snapshot(db);
        c.accepted(new Command.RenameVolume("db", "old", false));
        c.accepted(new Command.RenameVolume("old", "db", false));
        c.accepted(new Command.SetLabels("db", GOLD, Set.of()));
        c.accepted(ApiCluster.schedule("db"));
        c.accepted(ApiCluster.job(Optional.of(Period.parse("1w")), "db"));
        JobRow job = c.tables.jobs().rows().getFirst();
        ScheduleRow schedule = c.tables.schedules().rows().getFirst();
        List<SnapshotRow> snapshots = listedSnapshots();
        BackupRow backup =
                new BackupRow(db, snapshots.getFirst().id(), 5, "/store", "b", List.of());
        c.accepted(new Command.RecordBackup(backup, 0, 0));
        c.accepted(new Command.ProtectJob(job.id()));
        VolumeRow before = c.row(db);

        c.accepted(DELETE);
        assertEquals(0, c.tables.tally().volumes());
        assertEquals(List.of(), listedSnapshots());
        for (TableSpec<?, ?> spec :
                List.of(
                        Schema.NAMES,
                        Schema.FORMER_NAMES,
                        Schema.JOBS,
                        Schema.SCHEDULES,
                        Schema.BACKUPS,
                        Schema.UNSETTLED)) {
            assertEquals(List.of(), c.tables.table(spec).rows(), spec.name());
        }
        theTablesAreConsistent();
        pass(HOUR_MILLIS - 1);
        c.accepted(undelete);

        assertEquals(before.published(new Publications(2, List.of())), c.row(db));
        assertEquals(
                Optional.of(2L),
                c.tables.table(Schema.REWRITE_CHANGES).get(db),
                "its NQN stays the same");
        assertEquals(snapshots, listedSnapshots());
        assertEquals(
                List.of(schedule.at(schedule.recurrence().latest(c.now))),
                c.tables.schedules().rows());
        assertEquals(job, c.tables.jobs().rows().getFirst().with(job.state()));
        assertEquals(List.of(backup), c.tables.backups().rows());
        assertEquals(List.of(job.id()), c.tables.table(Schema.PROTECTED_JOBS).rows());
        assertEquals(
                Optional.of(Period.parse("1w")),
                c.tables.table(Schema.DRILLS).rows().getFirst().every());
    }

    @Test
    void volumesRejoinTheirCommonSchedules() {
        VolumeId log = c.make("log");
        c.accepted(ApiCluster.schedule("db", "log"));
        c.accepted(ApiCluster.job("db", "log"));
        c.accepted(DELETE);
        c.accepted(new Command.DeleteVolume("log", false));
        c.accepted(undelete);
        c.accepted(new Command.UndeleteVolume(log, ""));
        assertEquals(List.of(db, log), c.tables.schedules().rows().getFirst().volumes());
        assertEquals(List.of(db, log), c.tables.jobs().rows().getFirst().volumes());
    }

    @Test
    void aDerivedScheduleStillBelongsToItsSelector() {
        c.accepted(new Command.SetLabels("db", GOLD, Set.of()));
        c.accepted(snapshotSelector(GOLD, new Period(60)));
        c.accepted(new Command.ApplySelectors());
        long id = c.tables.schedules().rows().getFirst().id();
        c.accepted(DELETE);
        c.accepted(undelete);
        c.accepted(new Command.ApplySelectors());
        assertEquals(
                List.of(id), c.tables.schedules().rows().stream().map(ScheduleRow::id).toList());

        c.accepted(DELETE);
        c.accepted(
                new Command.RemoveSelector(
                        c.tables.table(Schema.SELECTORS).rows().getFirst().id()));
        c.accepted(new Command.ApplySelectors());
        c.accepted(undelete);
        c.accepted(new Command.ApplySelectors());
        assertEquals(List.of(), c.tables.schedules().rows());
    }

    @Test
    void aForcedDeletionEndsTheEpochAndAllPublications() {
        c.snapshot(db);
        c.accepted(advertiseNvme(1, "127.0.0.1"));
        for (String export : List.of("db", "db@s")) {
            c.accepted(
                    new Command.PublishVolume(
                            export, "nqn.2014-08.org.example:host", false, false));
        }
        c.attach(db);
        c.refused(ErrorCode.IN_USE, DELETE);
        c.accepted(new Command.DeleteVolume("db", true, true));
        assertTrue(c.row(db).outgrown());
        assertEquals(List.of(), c.tables.table(Schema.PUBLISHED).rows());
        c.make("other");
        c.refused(
                ErrorCode.INVALID,
                new Command.PublishVolume("other", DeletedVolume.NODE, true, false));
    }

    @Test
    void itExpiresAfterThePeriodThatItWasDeletedWith() {
        c.snapshot(db);
        c.accepted(DELETE);
        c.accepted(Cluster.NO_UNDELETE);
        VolumeId next = c.make("db");
        pass(HOUR_MILLIS - 1);
        assertTrue(exists(db));
        pass(1);
        assertFalse(exists(db));
        c.refused(ErrorCode.NOT_FOUND, undelete);
        assertEquals(Optional.of(next), c.tables.names().get("db"));
        c.accepted(DELETE);
        assertEquals(List.of(), c.tables.locations().rows());
    }

    @Test
    void expiryReachesTheVolumesBehindManyThatAreNotDue() {
        c.accepted(DELETE);
        c.now += HOUR_MILLIS;
        for (int i = 0; i < 300; i++) {
            c.make("a");
            c.accepted(new Command.DeleteVolume("a", false));
        }
        pass(0);
        pass(0);
        assertFalse(exists(db));
        assertEquals(300, c.tables.volumes().rows().size());
    }

    @Test
    void aForwardJumpOfTheClockDoesNotShortenThePeriod() {
        DeletedVolumeExpiry leader =
                new DeletedVolumeExpiry(c.now - HOUR_MILLIS, -HOUR_MILLIS * 1_000_000);
        assertEquals(List.of(), leader.due(c.tables, c.now, 0));
        c.accepted(DELETE);
        c.now += 1000 * HOUR_MILLIS;
        c.make("later");
        c.accepted(new Command.DeleteVolume("later", false));

        for (long passed : List.of(0L, HOUR_MILLIS - 1, HOUR_MILLIS)) {
            assertEquals(
                    passed < HOUR_MILLIS ? 0 : 2,
                    leader.due(c.tables, c.now + passed, passed * 1_000_000).size());
        }
        DeletedVolumeExpiry justBooted = new DeletedVolumeExpiry(c.now, 0);
        assertEquals(List.of(), justBooted.due(c.tables, c.now, 0));
    }

    @Test
    void aPeerThatStartsWithAWrongClockCountsOnlyTheTimeThatEventsShow() {
        c.accepted(DELETE);
        long half = HOUR_MILLIS / 2;
        c.now += half;
        c.make("before");
        c.now += 1000 * HOUR_MILLIS;
        DeletedVolumeExpiry leader = new DeletedVolumeExpiry(c.now, 0);

        for (long passed : List.of(0L, half - 1, half)) {
            assertEquals(
                    passed < half ? 0 : 1,
                    leader.due(c.tables, c.now + passed, passed * 1_000_000).size());
            c.make("after-" + passed);
        }
    }

    @Test
    void aDeletionUnderALeaderWhoseClockIsBehindGetsItsWholePeriod() {
        long correct = c.now + 1000 * HOUR_MILLIS;
        assertEquals(List.of(), due(c.tables, correct));
        c.accepted(DELETE);

        assertEquals(List.of(), due(c.tables, correct + HOUR_MILLIS - 1));
        assertEquals(1, due(c.tables, correct + HOUR_MILLIS).size());
    }

    @Test
    void aDelayedPurgeSparesAVolumeThatWasUndeleted() {
        c.accepted(DELETE);
        c.now += HOUR_MILLIS;
        Command due = due(c.tables, c.now).getFirst();
        Event planned = c.plan(due);
        c.accepted(undelete);
        assertFalse(c.applies(planned));
        c.refused(ErrorCode.NOT_FOUND, purge);
        c.accepted(DELETE);
        assertFalse(c.applies(planned));
        c.refused(ErrorCode.CONFLICT, due);
    }

    @Test
    void aTakenNameIsRefusedWithTheRemedy() {
        c.accepted(DELETE);
        Event planned = c.plan(undelete);
        c.make("db");
        assertFalse(c.applies(planned));
        c.refused(ErrorCode.ALREADY_EXISTS, "'ashlar volume undelete db~1 --as NEW'", undelete);
        c.refused(ErrorCode.INVALID, new Command.UndeleteVolume(db, "no name"));
        c.accepted(new Command.UndeleteVolume(db, "old"));
        c.accepted(new Command.UndeleteVolume(db, "old")); // after a lost reply
        assertEquals(Optional.of(db), c.tables.names().get("old"));
    }

    @Test
    void keptSnapshotsStayInUseAndOutliveThePurge() {
        c.snapshot(db);
        Command keeping = new Command.DeleteVolume("db", false, false, true);
        c.accepted(keeping);
        theTablesAreConsistent();
        c.accepted(ApiCluster.cloneOf("db", "clone"));
        c.refused(ErrorCode.NOT_FOUND, new Command.UnpublishVolume("db", "", 0));
        c.refused(ErrorCode.ALREADY_EXISTS, ApiCluster.newVolume("db"));
        c.refused(ErrorCode.CONFLICT, new Command.UndeleteVolume(db, "other"));
        c.accepted(undelete);
        c.accepted(keeping);
        pass(HOUR_MILLIS);
        assertTrue(c.row(db).needsTrim());
        assertEquals(1, listedSnapshots().size());
    }

    @Test
    void deletingTheKeptSnapshotsFreesTheNameButNotTheData() {
        c.snapshot(db);
        for (Command last : List.of(DELETE, new Command.DeleteSnapshot("db", "s"))) {
            c.accepted(new Command.DeleteVolume("db", false, false, true));
            c.accepted(last);
            assertEquals(List.of(), c.tables.names().rows());
            c.accepted(undelete);
        }
    }

    @Test
    void aDeletedCloneKeepsItsPurgedParent() {
        c.snapshot(db);
        VolumeRow clone = c.volumeAfter(ApiCluster.cloneOf("db", "clone"));
        Command.DeleteVolume deleteClone = new Command.DeleteVolume("clone", false);
        c.accepted(deleteClone);
        c.accepted(DELETE);
        c.accepted(purge);
        c.accepted(new Command.UndeleteVolume(clone.id(), ""));
        assertEquals(clone.origin(), c.row(clone.id()).origin());
        assertTrue(exists(db));
        c.accepted(deleteClone.permanently());
        assertEquals(List.of(), c.tables.volumes().rows());
    }

    @Test
    void theNewVolumeOfAnUnfinishedRestoreIsNotKept() {
        RewriteAttempt attempt = new RewriteAttempt(c.tables, db);
        c.accepted(attempt.startRestore("until", RewriteProgress.Undo.DELETION));
        c.accepted(new Command.DeleteVolume("db", true));
        assertFalse(exists(db));
    }

    @Test
    void aTokenUndeletesOnlyWithinItsPrefixAndQuota() {
        long own = c.token("own", Role.VOLUMES, "d", new Quota(0, 1));
        long other = c.token("other", Role.VOLUMES, "x", Quota.NONE);
        c.accepted(ApiCluster.as(own, DELETE));
        c.refused(ErrorCode.DENIED, ApiCluster.as(other, purge));
        for (long token : List.of(own, other)) {
            c.refused(ErrorCode.DENIED, ApiCluster.as(token, new Command.UndeleteVolume(db, "x")));
        }
        Event planned = c.plan(ApiCluster.as(own, undelete));
        c.accepted(ApiCluster.as(own, ApiCluster.newVolume("d2")));
        assertFalse(c.applies(planned));
        c.refused(ErrorCode.OVER_QUOTA, ApiCluster.as(own, undelete));
        c.accepted(new Command.DeleteVolume("d2", false));
        c.accepted(ApiCluster.as(own, undelete));
        pass(HOUR_MILLIS);
        assertEquals(
                Optional.of(new Quota(Cluster.GIB, 1)),
                c.tables.table(Schema.PREFIX_USAGE).get("d"));
    }

    @Test
    void onlyAnAdministratorPurgesOrUnprotects() {
        long tenant = c.token("tenant", Role.VOLUMES, "", Quota.NONE);
        long admin = c.token("admin", Role.ADMIN, "", Quota.NONE);
        c.make("log");
        c.accepted(
                ApiCluster.as(
                        tenant,
                        new Command.ChangeSettings("log", Map.of("deleteProtection", "true"))));
        c.snapshot(db);
        c.accepted(ApiCluster.as(tenant, new Command.DeleteVolume("db", false, false, true)));
        c.refused(ErrorCode.DENIED, ApiCluster.as(tenant, DELETE.permanently()));

        for (Command command :
                List.of(
                        purge,
                        new Command.ChangeSettings("log", Map.of("deleteProtection", "false")),
                        new Command.DeleteVolume("log", false).permanently())) {
            c.refused(ErrorCode.DENIED, "only an administrator", ApiCluster.as(tenant, command));
            c.accepted(ApiCluster.as(admin, command));
        }
    }

    @Test
    void aTenantCannotPurgeVolumesByDeletingTheirGroup() {
        long tenant = c.token("tenant", Role.VOLUMES, "", Quota.NONE);
        c.accepted(new Command.SetRemote(PairReplication.REMOTE, PairReplication.SETTINGS));
        c.accepted(PairReplication.create(true));
        String group = c.tables.table(Schema.REPLICATIONS).rows().getFirst().name();

        c.refused(
                ErrorCode.DENIED,
                "only an administrator",
                ApiCluster.as(tenant, new Command.DeleteReplication(group, true)));
    }

    @Test
    void itCountsAgainstTheQuotaOfStoredBytesUntilItIsPurged() {
        c.accepted(
                ApiCluster.newToken(
                        "own",
                        Role.VOLUMES,
                        "d",
                        Quota.NONE,
                        new StorageQuota(3 * Cluster.GIB, 0, 0)));
        Command create =
                ApiCluster.as(c.tables.tokens().rows().getFirst().id(), ApiCluster.newVolume("d2"));
        c.accepted(DELETE);
        c.refused(ErrorCode.OVER_QUOTA, "ask an administrator to purge", create);
        c.accepted(purge);
        c.accepted(create);
    }

    @Test
    void anOldExportDoesNotPurgeAVolumeThatMayHaveBeenUndeleted() {
        c.accepted(DELETE);
        long later = c.now + 1000 * HOUR_MILLIS;
        Tables imported = new MemoryTables();
        TableCopy.read(
                c.tables, row -> TableCopy.put(imported, new NewBeginning(later / 1000).of(row)));
        TableCopy.complete(imported);
        assertEquals(List.of(), due(imported, later + 167 * HOUR_MILLIS));
        assertEquals(1, due(imported, later + 168 * HOUR_MILLIS).size());
    }

    @Test
    void protectionRefusesEveryDeletionIncludingThoseInFlight() {
        List<Command> deletions =
                List.of(
                        DELETE,
                        new Command.DeleteVolume("db", true, false, true),
                        DELETE.permanently(),
                        ApiCluster.as(c.token("admin", Role.ADMIN, "", Quota.NONE), DELETE));
        List<Event> planned = deletions.stream().map(c::plan).toList();
        c.accepted(new Command.ChangeSettings("db", Map.of("deleteProtection", "true")));
        planned.forEach(event -> assertFalse(c.applies(event)));
        deletions.forEach(
                command -> c.refused(ErrorCode.CONFLICT, "'ashlar volume unprotect db'", command));
        theTablesAreConsistent();
        c.accepted(new Command.ChangeSettings("db", Map.of("deleteProtection", "false")));
        c.accepted(DELETE);
    }

    @Test
    void aProtectedReplicaIsNotDeletedWithItsGroup() {
        PairCluster site = new PairCluster();
        assertTrue(site.replication.rejoin());
        Command delete = new Command.DeleteReplication(PairReplication.GROUP, true);
        site.accepted(new Command.ChangeSettings("db", Map.of("deleteProtection", "true")));
        assertEquals(Rejections.ofProtectedVolume("db"), site.submit(delete));
        site.accepted(new Command.ChangeSettings("db", Map.of("deleteProtection", "false")));
        site.accepted(delete);
    }

    @Test
    void thePeriodHasALimit() {
        c.refused(ErrorCode.INVALID, period("366d"));
    }
}
