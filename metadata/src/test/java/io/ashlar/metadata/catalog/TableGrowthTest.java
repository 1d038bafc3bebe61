package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Indexes;
import io.ashlar.metadata.catalog.history.OlderClusterEvents;
import io.ashlar.metadata.catalog.periodic.RequestExpiry;
import io.ashlar.metadata.catalog.periodic.SelectorSync;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables do not grow with the cluster's age, and the leader's work is linear in their size. */
class TableGrowthTest {

    private static final long DAY = RequestExpiry.RETENTION.toNanos();
    private static final Map<String, String> GOLD = Map.of("tier", "gold");

    private final ApiCluster cluster = new ApiCluster();
    private final RequestExpiry expiry = new RequestExpiry();

    private void expire(long nanos) {
        expiry.due(cluster.tables, nanos).forEach(cluster::accepted);
    }

    private void cycle(int day) {
        String name = "v" + day;
        VolumeId volume = cluster.make(name);
        Command.SetLabels labels = new Command.SetLabels(name, GOLD, Set.of());
        cluster.accepted(labels);
        SelectorSync.due(cluster.tables).forEach(cluster::accepted);
        cluster.addSchedule(name);
        cluster.addJob(name);
        SnapshotId snapshot = cluster.snapshot(volume);
        cluster.accepted(new Command.LabelSnapshot("s", labels));
        cluster.accepted(
                new Command.HoldSnapshot(
                        new HoldRow(
                                UUID.randomUUID(),
                                new SnapshotKey(volume, snapshot),
                                "a backup",
                                0),
                        false));
        cluster.accepted(
                new Command.RecordBackup(
                        new BackupRow(volume, snapshot, cluster.now, "/store", "b", List.of()),
                        0,
                        0));
        cluster.accepted(ApiCluster.cloneOf(name, "clone" + day));
        cluster.accepted(new Command.RenameVolume(name, "renamed" + day, false));
        cluster.accepted(new Command.DeleteVolume("renamed" + day, true, true).permanently());
        cluster.accepted(new Command.DeleteVolume("clone" + day, true, true).permanently());
        SelectorSync.due(cluster.tables).forEach(cluster::accepted);
        expire(day * DAY);
    }

    /** Omits the two histories, whose limits have their own tests. */
    private Map<String, Integer> rows() {
        Map<String, Integer> rows = new TreeMap<>();
        Schema.tables()
                .forEach(
                        table -> rows.put(table.name(), cluster.tables.table(table).rows().size()));
        rows.keySet().removeAll(Set.of(Schema.NEWS.name(), Schema.ENDED.name()));
        return rows;
    }

    @Test
    void deletedVolumesLeaveNoRows() {
        cluster.accepted(Cluster.snapshotSelector(GOLD, Period.parse("1d")));
        for (int day = 0; day < 5; day++) {
            cycle(day);
        }
        Map<String, Integer> young = rows();
        for (int day = 5; day < 50; day++) {
            cycle(day);
        }
        assertEquals(young, rows());
    }

    @Test
    void aRequestIsRecognizedForADayAndWhileItsVolumeExists() {
        VolumeId kept = cluster.make("kept");
        expiry.watch(cluster.tables, 0);
        VolumeId gone = cluster.make("gone");
        cluster.accepted(new Command.DeleteVolume("gone", false).permanently());

        expire(DAY);
        expire(2 * DAY - 1);
        assertEquals(Set.of(kept, gone), Set.copyOf(cluster.tables.requests().rows()));
        expire(2 * DAY);
        assertEquals(List.of(kept), cluster.tables.requests().rows());
    }

    @Test
    void aNewLeaderRemovesABacklogOfRequestsInPages() {
        VolumeId gone = cluster.make("gone");
        cluster.accepted(new Command.DeleteVolume("gone", false).permanently());
        for (int i = 1; i < 2500; i++) {
            cluster.tables.put(Schema.REQUESTS, UUID.randomUUID(), gone);
        }
        expiry.watch(cluster.tables, 0);
        expiry.watch(cluster.tables, DAY);

        for (int left : List.of(1500, 500, 0)) {
            expire(DAY + 1);
            assertEquals(left, cluster.tables.requests().rows().size());
        }
    }

    private static ApiCluster with(int volumes, int snapshots) {
        ApiCluster site = new ApiCluster();
        for (int v = 0; v < volumes; v++) {
            VolumeId volume = site.make("v" + v);
            site.addSchedule("v" + v);
            site.addJob("v" + v);
            for (int s = 0; s < snapshots; s++) {
                site.snapshot(volume, "s" + s);
            }
        }
        return site;
    }

    private static void assertLinear(long few, long tenTimesAsMany) {
        assertTrue(tenTimesAsMany <= 12 * few, few + " and " + tenTimesAsMany + " rows");
    }

    private static long rowsOfPeriodicWork(ApiCluster site) {
        CountedTables tables = new CountedTables(site.tables);
        GroupState group = Cluster.leader(Cluster.able(site.tables), site.now);
        Reader.answer(tables.view(), group, new Query.ShowStatus());
        Reader.answer(tables.view(), group, new Query.ShowUsage("", "", "", 20));
        new JobScheduler(() -> 0).due(tables.view(), site.now, 0);
        List<Command> runs = new Schedules().due(tables.view(), site.now, 0);
        assertEquals(site.tables.schedules().rows().size(), runs.size());
        runs.forEach(run ->
                Applier.apply(
                        tables.view(),
                        Cluster.eventOf(Planner.plan(tables.view(), group.view(), run))));
        return tables.rows();
    }

    @Test
    void healthAndSchedulesAreLinearInVolumesAndSnapshots() {
        long few = rowsOfPeriodicWork(with(10, 10));
        assertLinear(few, rowsOfPeriodicWork(with(100, 10)));
        assertLinear(few, rowsOfPeriodicWork(with(10, 100)));
    }

    private static long rowsOfDeletion(int snapshots) {
        ApiCluster site = with(1, snapshots);
        site.accepted(
                new Command.DeleteVolume("v0", true, false, /* keepSnapshots= */ true)
                        .permanently());
        CountedTables tables = new CountedTables(site.tables);
        Applier.apply(
                tables.view(), site.plan(new Command.DeleteVolume("v0", true, true).permanently()));
        assertEquals(List.of(), site.tables.volumes().rows());
        return tables.rows();
    }

    @Test
    void deletingTheKeptSnapshotsOfAVolumeIsLinear() {
        assertLinear(rowsOfDeletion(20), rowsOfDeletion(200));
    }

    private static long rowsOfDeletionWithClones(int snapshots, boolean undeletePeriod) {
        ApiCluster site = with(1, snapshots);
        for (int s = 0; s < snapshots; s++) {
            site.accepted(Cluster.cloneSnapshot("v0", "s" + s, "clone" + s, 1));
        }
        site.accepted(
                new Command.ConfigureDeletion(
                        DeletionSettings.of(
                                Optional.of(Period.parse("1d")).filter(_ -> undeletePeriod),
                                true)));
        site.accepted(new Command.DeleteVolume("v0", true, false, /* keepSnapshots= */ true));
        CountedTables tables = new CountedTables(site.tables);
        Plan plan =
                Planner.plan(
                        tables.view(),
                        Cluster.leader(Cluster.able(site.tables), site.now).view(),
                        new Command.DeleteVolume("v0", true, true).permanently());
        Chronicle.apply(tables.view(), new Stamped(Cluster.eventOf(plan), site.now));
        assertEquals(Optional.empty(), site.tables.names().get("v0"));
        assertEquals(
                snapshots,
                site.tables.snapshots().rows().stream().filter(SnapshotRow::deleted).count());
        return tables.rows();
    }

    /** Above 225 snapshots, each deletion changes which clones must copy their parent. */
    @Test
    void theIndexesFollowTheDeletionOfManySnapshotsWithClones() {
        ApiCluster site = with(1, 240);
        for (int s = 0; s < 230; s++) {
            site.accepted(Cluster.cloneSnapshot("v0", "s" + s, "clone" + s, 1));
        }
        site.accepted(new Command.DeleteVolume("v0", true, true).permanently());
        List<VolumeId> unsettled = site.tables.unsettled().rows();
        assertEquals(1 + 5, unsettled.size(), "the parent is trimmed, and five clones copy");
        Indexes.rebuild(site.tables);
        assertEquals(unsettled, site.tables.unsettled().rows());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletingKeptSnapshotsThatHaveClonesIsLinear(boolean undeletePeriod) {
        assertLinear(
                rowsOfDeletionWithClones(10, undeletePeriod),
                rowsOfDeletionWithClones(100, undeletePeriod));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 2000, 2002, 4500})
    void aPageOfOlderEventsReadsFewOthers(int events) {
        for (long n = 1; n <= events; n++) {
            OlderClusterEvents.keepIfImportant(
                    cluster.tables,
                    new NewsRow(2 * n, 1, NewsKind.OVERRIDDEN, "db", "", "", 0, ""));
        }
        CountedTables tables = new CountedTables(cluster.tables);
        for (long from : List.of(1, 4, 3997, 7999, 2 * events, 2 * events + 1)) {
            Answer page =
                    Reader.answer(
                            tables.view(),
                            Cluster.NEW_LEADER,
                            new Query.ReadOlderNewsPage(from, 5));
            assertEquals(
                    cluster.tables.table(Schema.OLDER_NEWS).rows().stream()
                            .filter(row -> row.number() >= from)
                            .sorted(Comparator.comparingLong(NewsRow::number))
                            .limit(5)
                            .toList(),
                    ((Answer.News) page).rows());
            assertTrue(tables.rows() < 20);
        }
    }
}
