package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.ApiCluster.as;
import static io.ashlar.metadata.catalog.ApiCluster.cloneOf;
import static io.ashlar.metadata.catalog.ApiCluster.newVolume;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.planSnapshot;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.SpaceAccounts;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.PrefixUsage;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the quotas on stored bytes and snapshots. Each volume has 1 GiB and three mirrors. */
class StorageQuotaTest {

    private final ApiCluster cluster = new ApiCluster();

    private static Command newToken(String name, Quota quota, StorageQuota storage) {
        return ApiCluster.newToken(name, Role.VOLUMES, "q-", quota, storage);
    }

    private long token(long storedGib, long snapshots, long snapshotGib) {
        Command create =
                newToken(
                        "t",
                        Quota.NONE,
                        new StorageQuota(storedGib * GIB, snapshots, snapshotGib * GIB));
        return ((Answer.Tokens) cluster.accepted(create)).tokens().getFirst().id();
    }

    /** Reports that every volume was written in full before and after each of its snapshots. */
    private void report() {
        for (int n = 1; n <= 3; n++) {
            cluster.catalog.ask(sizes(n));
        }
    }

    private Query.ReportSizes sizes(int n) {
        List<MirrorSpace> spaces = new ArrayList<>();
        for (LocationRow at : cluster.tables.locations().rows()) {
            VolumeId volume = cluster.row(at.extent()).volume();
            List<SnapshotId> ids =
                    Views.snapshots(cluster.tables, volume).stream().map(SnapshotRow::id).toList();
            if (at.server().equals(server(n))) {
                spaces.add(
                        new MirrorSpace(
                                at.mirror(),
                                true,
                                ids,
                                IntStream.rangeClosed(0, ids.size())
                                        .mapToObj(i -> new MirrorSpace.Span(i, i, GIB))
                                        .toList()));
            }
        }
        return new Query.ReportSizes(server(n), 1, 0, spaces, List.of(device(n)));
    }

    private void assertOverQuota(String cause, Command command) {
        cluster.refused(ErrorCode.OVER_QUOTA, cause, command);
    }

    @Test
    void everyWayToStoreMoreIsLimited() {
        long token = token(7, 0, 0);
        VolumeId volume = cluster.make("q-1");
        cluster.snapshot(volume);
        report();
        assertOverQuota(
                "can store 6GiB already, and this request needs 3GiB more",
                as(token, planSnapshot("q-1", "more")));
        assertOverQuota("3GiB more", as(token, newVolume("q-2")));
        assertOverQuota("3GiB more", as(token, cloneOf("q-1", "q-2")));
        assertOverQuota("3GiB more", as(token, new Command.GrowVolume(volume, 2 * GIB)));
        cluster.accepted(
                as(
                        token,
                        new Command.ConfigureVolume(
                                volume, new VolumePolicy(3, 1), new VolumePolicy(2, 1))));
        cluster.accepted(as(token, Cluster.createVolume("q-2", GIB, 2)));
        assertOverQuota(
                "2GiB more",
                as(
                        token,
                        new Command.ConfigureVolume(
                                volume, new VolumePolicy(2, 1), new VolumePolicy(3, 1))));
    }

    @Test
    void aDeletedParentCountsUntilItsLastCloneIsGone() {
        long token = token(8, 0, 0);
        cluster.snapshot(cluster.make("q-1"));
        cluster.accepted(cloneOf("q-1", "q-2"));
        cluster.accepted(new Command.DeleteVolume("q-1", false, true).permanently());
        report();
        assertOverQuota("can store 6GiB", as(token, newVolume("q-3")));
        cluster.accepted(new Command.DeleteVolume("q-2", false).permanently());
        cluster.accepted(as(token, newVolume("q-3")));
    }

    @Test
    void aSnapshotWaitsForTheSizesIfTheyDecide() {
        long token = token(0, 0, 2);
        VolumeId volume = cluster.make("q-1");
        cluster.snapshot(volume, "a");
        report();
        cluster.accepted(as(token, planSnapshot("q-1", "b")));
        cluster.refused(ErrorCode.UNAVAILABLE, as(token, planSnapshot("q-1", "c")));
        report();
        assertOverQuota("2GiB of data in snapshots", as(token, planSnapshot("q-1", "c")));
    }

    @Test
    void aGroupCountsAllItsSnapshots() {
        long token = token(0, 1, 0);
        cluster.make("q-1");
        cluster.make("q-2");
        assertOverQuota(
                "1 snapshots; 0 exist, and this request adds 2",
                as(
                        token,
                        new Command.PlanSnapshots(
                                new UUID(1, 1),
                                List.of(
                                        new Command.WantedSnapshot("q-1", "g"),
                                        new Command.WantedSnapshot("q-2", "g")),
                                0,
                                true)));
    }

    @Test
    void theLimitsHoldForCommandsThatWerePlannedTogether() {
        long token = token(10, 2, 0);
        assertEquals(3, applied(i -> as(token, newVolume("q-" + i))));
        assertEquals(2, applied(i -> as(token, planSnapshot("q-" + i % 3, "s" + i))));
    }

    private long applied(IntFunction<Command> command) {
        return IntStream.range(0, 8).mapToObj(command).map(cluster::plan).toList().stream()
                .filter(cluster::applies)
                .count();
    }

    /** Runs the only schedule, and returns its failure. */
    private String fire(VolumeId volume) {
        cluster.now += 3_600_000;
        ScheduleRow row = cluster.tables.schedules().rows().getFirst();
        cluster.accepted(new Command.FireSchedule(row.id(), cluster.now, cluster.now));
        Views.snapshots(cluster.tables, volume).stream()
                .filter(snapshot -> !snapshot.taken())
                .forEach(snapshot -> cluster.take(volume, snapshot.id()));
        return cluster.tables.schedules().rows().getFirst().failure();
    }

    @Test
    void aScheduleStopsAtTheQuotaUnlessItReplacesASnapshot() {
        long token = token(0, 2, 0);
        VolumeId volume = cluster.make("q-1");
        cluster.accepted(as(token, ApiCluster.schedule("q-1")));
        cluster.snapshot(volume, "manual");
        assertEquals("", fire(volume));
        assertTrue(fire(volume).contains("token 't' has a quota of 2 snapshots"));
        cluster.accepted(new Command.DeleteSnapshot("q-1", "manual"));
        assertEquals("", fire(volume));
        assertEquals("", fire(volume));
    }

    private List<ScheduleRow> schedules(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            cluster.make(prefix + i);
            cluster.accepted(
                    new Command.SetSchedule(
                            List.of(prefix + i),
                            ScheduleSettings.ofSnapshots(new Recurrence(new Period(3600), 0), 1),
                            0));
        }
        return cluster.tables.schedules().rows();
    }

    private Command run(ScheduleRow row) {
        return new Command.FireSchedule(
                row.id(), row.recurrence().latest(cluster.now), cluster.now);
    }

    private List<String> failures() {
        return cluster.tables.schedules().rows().stream().map(ScheduleRow::failure).toList();
    }

    @Test
    void theNumberOfSnapshotsHoldsForSchedulesThatRunTogether() {
        token(0, 2, 0);
        List<ScheduleRow> rows = schedules("q-", 8);
        assertEquals(2, applied(i -> run(rows.get(i))));
    }

    @Test
    void schedulesThatFillTheQuotaExactlyGoOnReplacingTheirSnapshots() {
        token(0, 2, 0);
        List<ScheduleRow> rows = schedules("q-", 2);
        for (int hour = 0; hour < 2; hour++) {
            cluster.now += 3_600_000;
            rows.forEach(row -> cluster.accepted(run(row)));
            assertEquals(List.of("", ""), failures());
        }
    }

    @Test
    void aScheduleGetsTheLastSnapshotWhileAnotherReplacesOne() {
        token(0, 2, 0);
        List<ScheduleRow> rows = schedules("q-", 2);
        cluster.accepted(run(rows.getFirst()));
        cluster.now += 3_600_000;
        rows.forEach(row -> cluster.accepted(run(row)));
        assertEquals(List.of("", ""), failures());
    }

    @Test
    void theFailureOfAScheduleOmitsWhatOtherVolumesUse() {
        token(0, 1, 0);
        cluster.snapshot(cluster.make("q-other"));
        cluster.accepted(run(schedules("q-tenant-", 1).getFirst()));
        assertEquals(
                List.of("token 't' has a quota of 1 snapshots: delete snapshots or volumes first"),
                failures());
    }

    @Test
    void aLateRunWaitsForTheSizesForHalfAPeriod() {
        token(0, 0, 1);
        ScheduleRow row = schedules("q-", 1).getFirst();
        cluster.snapshot(row.volumes().getFirst());
        cluster.now = row.settings().next(cluster.now) + 600_000;
        cluster.refused(ErrorCode.UNAVAILABLE, run(row));
        cluster.now += 1_200_000;
        cluster.accepted(run(row));
        assertTrue(failures().getFirst().contains("cannot be checked"));
    }

    /** Each check reads all volumes of the prefix. No run is applied here, so all stay due. */
    @Test
    void theRunsThatNeedAQuotaCheckTakeTurns() {
        token(0, 0, 1000);
        ScheduleRow unlimited = schedules("other-", 1).getFirst();
        Set<Command> missing =
                schedules("q-", 100).stream()
                        .map(this::run)
                        .collect(Collectors.toCollection(HashSet::new));
        Schedules task = new Schedules();
        for (long second = 0; second < 2; second++) {
            List<Command> due =
                    task.due(cluster.tables, cluster.now, Duration.ofSeconds(second).toNanos());
            assertEquals(51, due.size());
            assertTrue(due.contains(run(unlimited)));
            due.forEach(missing::remove);
        }
        assertEquals(Set.of(), missing);
    }

    /** The figures of each snapshot are separate sums, so a sum must not visit every extent. */
    @Test
    void theExtentsOfAVolumeAreAddedUpOnce() {
        VolumeId volume = cluster.make("q-1");
        SnapshotId small = cluster.snapshot(volume, "small");
        long extent = cluster.row(volume).extentBytes();
        cluster.accepted(new Command.GrowVolume(volume, 4 * extent));
        cluster.snapshot(volume, "large");
        VolumeSpace space = SpaceAccounts.of(cluster.tables, reported()).volume(volume);
        List<SnapshotRow> asked = new ArrayList<>();
        assertEquals(4 * 2 * GIB + GIB, space.data(true, asked::add));
        assertEquals(space.snapshots(), asked);
        assertEquals(3 * GIB, space.used(false, row -> row.id().equals(small)));
    }

    private Map<ServerId, ServerReport> reported() {
        Reachability leader = new Reachability();
        for (int n = 1; n <= 3; n++) {
            leader.heard(new Query.Heartbeat(server(n), 1, Cluster.ABLE));
            leader.heard(sizes(n));
        }
        return leader.reports(cluster.tables);
    }

    @Test
    void aTokenWithoutTheseLimitsGetsNone() {
        token(0, 1, 0);
        long earlier = cluster.token("earlier", Role.VOLUMES, "q-", new Quota(GIB, 1));
        VolumeId volume = cluster.make("q-1");
        cluster.snapshot(volume);
        cluster.accepted(as(earlier, ApiCluster.schedule("q-1")));
        assertEquals("", fire(volume));
        cluster.accepted(as(earlier, planSnapshot("q-1", "more")));
    }

    @Test
    void aQuotaBelowThePresentUseIsRefused() {
        VolumeId volume = cluster.make("q-1");
        cluster.make("q-2");
        cluster.snapshot(volume, "a");
        cluster.snapshot(volume, "b");
        report();
        assertOverQuota(
                "--quota-bytes 1GiB is below the 2GiB",
                newToken("t", new Quota(GIB, 0), StorageQuota.NONE));
        assertOverQuota(
                "--quota-volumes 1 is below the 2",
                newToken("t", new Quota(0, 1), StorageQuota.NONE));
        assertOverQuota(
                "--quota-stored 11GiB is below the 12GiB",
                newToken("t", Quota.NONE, new StorageQuota(11 * GIB, 0, 0)));
        assertOverQuota(
                "--quota-snapshots 1 is below the 2",
                newToken("t", Quota.NONE, new StorageQuota(0, 1, 0)));
        assertOverQuota(
                "--quota-snapshot-bytes 1GiB is below the 2GiB",
                newToken("t", Quota.NONE, new StorageQuota(0, 0, GIB)));
        assertEquals(List.of(), cluster.tables.tokens().rows());
        token(12, 2, 2);
    }

    @Test
    void onlyATokenWithTheseLimitsNeedsUpgradedPeers() {
        assertEquals(8, cluster.plan(newToken("a", new Quota(GIB, 1), StorageQuota.NONE)).level());
        assertEquals(
                10, cluster.plan(newToken("b", Quota.NONE, new StorageQuota(0, 1, 0))).level());
    }

    @Test
    void theTotalsIncludeTheSnapshotsOfSeveralPages() {
        for (int v = 0; v < 3; v++) {
            VolumeId volume = cluster.make("q-" + v);
            for (int s = 0; s < 100; s++) {
                cluster.snapshot(volume, "s" + s);
            }
        }
        report();
        for (String prefix : List.of("q-", "q-1", "q-2")) {
            PrefixUsage usage =
                    ((Answer.SpaceUsage)
                                    cluster.catalog.ask(new Query.ShowUsage(prefix, "", "", 0)))
                            .prefixes()
                            .getFirst();
            assertEquals(100 * usage.volumes(), usage.snapshots());
            assertEquals(303 * GIB * usage.volumes(), usage.bytes().orElseThrow().used());
        }
    }
}
