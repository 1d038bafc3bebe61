package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.ShortDevices.span;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.space.SpaceOrder;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what the cluster gives up for space. Three devices hold a mirror of every volume, and are
 * full unless a test says otherwise. Freeing 100 MiB ends their shortage.
 */
class SpaceOrderTest {

    private static final int LONG_ENOUGH = 40;
    private static final Command REQUEST_POINT =
            PairReplication.call(GroupRole.REPLICA, PeerCall.Action.REQUEST_POINT, 0);

    private final ApiCluster cluster = new ApiCluster();
    private final ShortDevices devices = new ShortDevices(cluster);
    private final VolumeId mail = cluster.make("mail");
    private final VolumeId db = cluster.make("db");

    @BeforeEach
    void allowsDeletionForSpace() {
        cluster.accepted(Cluster.DELETE_FOR_SPACE);
    }

    private SnapshotId scheduled(VolumeId volume) {
        long schedule = cluster.addSchedule(cluster.row(volume).name());
        cluster.now += 3_600_000;
        cluster.accepted(new Command.FireSchedule(schedule, cluster.now, cluster.now));
        return cluster.take(volume, snapshots(volume).getLast());
    }

    private List<SnapshotId> snapshots(VolumeId volume) {
        return Views.snapshots(cluster.tables, volume).stream().map(SnapshotRow::id).toList();
    }

    private void mailHasALargeSnapshot() {
        scheduled(mail);
        devices.store(mail, span(0, 0, 150), span(1, 1, 150));
    }

    private void assertNothingGoes() {
        assertEquals(List.of(), devices.run(2 * LONG_ENOUGH));
    }

    private void assertMailLosesItsSnapshot() {
        devices.run(LONG_ENOUGH);
        assertEquals(List.of(), snapshots(mail));
    }

    private void keepDeletedVolumes() {
        cluster.accepted(
                new Command.ConfigureDeletion(
                        DeletionSettings.of(Optional.of(new Period(86_400)), true)));
    }

    private String lastEvent() {
        return cluster.tables.news().rows().getLast().text();
    }

    private void replicate(boolean replica) {
        cluster.accepted(new Command.SetRemote(PairReplication.REMOTE, PairReplication.SETTINGS));
        cluster.accepted(PairReplication.create(replica));
    }

    private void offerAPoint() {
        replicate(false);
        cluster.accepted(REQUEST_POINT);
        cluster.take(db, snapshots(db).getLast());
    }

    @Test
    void onlyTheOldestScheduledSnapshotGoesAlthoughThreeDevicesAreFull() {
        SnapshotId manual = cluster.snapshot(db);
        scheduled(db);
        SnapshotId newer = scheduled(db);
        devices.store(db, span(0, 0, 200), span(1, 1, 200), span(2, 2, 200));

        devices.run(LONG_ENOUGH);
        assertEquals(List.of(manual, newer), snapshots(db));
        assertTrue(
                lastEvent().matches("/disk/. of server-. \\(space taken by db: 600MiB\\)"),
                lastEvent());

        cluster.now -= 3_600_000;
        devices.run(3 * LONG_ENOUGH);
        assertEquals(List.of(manual), snapshots(db));
    }

    @Test
    void aShortageMustLastUnderOneLeader() {
        mailHasALargeSnapshot();
        devices.run(25);
        devices.freeMib = 100;
        devices.run(1);
        devices.freeMib = 0;
        devices.run(25);
        devices.task.restart();
        devices.run(25);

        assertEquals(1, snapshots(mail).size());
        assertMailLosesItsSnapshot();
    }

    @Test
    void nothingGoesWhileSpaceIsBeingFreed() {
        mailHasALargeSnapshot();
        for (; devices.freeMib < 100; devices.freeMib += 10) {
            assertEquals(List.of(), devices.run(10));
        }
        devices.freeMib = 0;
        devices.load = ServerLoad.NONE.withCompressing(true);
        assertNothingGoes();
    }

    @Test
    void otherFilesCostNoSnapshotAndAreNamed() {
        mailHasALargeSnapshot();
        devices.load =
                ServerLoad.NONE.withDemand(
                        new SpaceDemand(
                                List.of(),
                                List.of(),
                                IntStream.rangeClosed(1, 3).mapToObj(Cluster::device).toList(),
                                List.of()));

        assertNothingGoes();
        Answer.SpaceUsage usage =
                (Answer.SpaceUsage) cluster.catalog.ask(new Query.ShowUsage("", "", "", 10));
        assertEquals(
                "device /disk/1 of server 'server-1' has 0B free (space taken by other files on its file system)",
                usage.classes().getFirst().shortages().getFirst());
    }

    @Test
    void nothingGoesByDefault() {
        cluster.tables.table(Schema.DELETION_SETTINGS).remove(DeletionSettings.KEY);
        mailHasALargeSnapshot();
        devices.store(db, span(0, 0, 200));
        cluster.accepted(new Command.DeleteVolume("db", false));

        assertNothingGoes();
        assertTrue(cluster.row(db).recoverable());
    }

    @Test
    void aSnapshotOfUnknownOrTooSmallSizeStays() {
        scheduled(mail);
        assertNothingGoes();
        devices.store(mail, span(0, 0, 99), span(0, 1, 900));
        assertNothingGoes();
        devices.store(mail, span(0, 0, 300));
        devices.compressBy(4);
        assertNothingGoes();
        devices.freeMib = 99;
        devices.store(mail, span(0, 0, 2));
        assertNothingGoes();
    }

    @Test
    void snapshotsThatShareTheirDataGoTogetherAndAnOlderSmallOneStays() {
        SnapshotId small = scheduled(mail);
        scheduled(db);
        scheduled(db);
        devices.store(mail, span(0, 0, 1));
        devices.store(db, span(0, 1, 200));

        devices.run(3 * LONG_ENOUGH);
        assertEquals(List.of(), snapshots(db));
        assertEquals(List.of(small), snapshots(mail));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMoveComesFirstUnlessItsTargetFailsOrItTakesTooLong(boolean fails) {
        mailHasALargeSnapshot();
        VolumeId web = cluster.make("web");
        cluster.accepted(Cluster.register(4, 1));
        List<VolumeId> volumes = List.of(mail, db, web);
        for (int n = 1; n <= 3; n++) {
            ExtentRow row = cluster.firstExtent(volumes.get(n - 1));
            List<MirrorId> retiring = List.of(cluster.mirrorOnServer(row.id(), n));
            cluster.accepted(
                    new Command.PlanMirrors(
                            row.id(),
                            row.planVersion(),
                            row.mirrors(),
                            retiring,
                            Optional.of(Cluster.device(4))));
        }
        assertNothingGoes();

        if (fails) {
            cluster.expire(4);
        } else {
            assertEquals(
                    List.of(),
                    devices.run((int) SpaceOrder.MOVE_TIMEOUT.toSeconds() - 2 * LONG_ENOUGH));
        }
        assertMailLosesItsSnapshot();
    }

    @Test
    void aDeletedVolumeGoesBeforeAnOlderSnapshot() {
        mailHasALargeSnapshot();
        devices.store(db, span(0, 0, 200));
        keepDeletedVolumes();
        cluster.now += 1000;
        cluster.accepted(new Command.DeleteVolume("db", false));

        assertEquals(List.of(), devices.run(25));
        devices.run(10);
        assertEquals(Optional.empty(), cluster.tables.volumes().get(db));
        assertEquals(1, snapshots(mail).size());
    }

    @Test
    void theDeletedVolumesOfOneTenantDoNotDisplaceThoseOfAnother() {
        keepDeletedVolumes();
        for (String prefix : List.of("a-", "b-")) {
            cluster.token(prefix + "token", Role.VOLUMES, prefix, Quota.NONE);
        }
        for (String name : List.of("a-1", "b-1", "b-2")) {
            devices.store(cluster.make(name), span(0, 0, 200));
            cluster.now += 1000;
            cluster.accepted(new Command.DeleteVolume(name, false));
        }

        devices.run(LONG_ENOUGH);

        assertEquals(
                List.of("mail", "db", "a-1", "b-2"),
                cluster.tables.volumes().rows().stream().map(VolumeRow::name).toList());
    }

    @Test
    void aDeletedParentGoesOnlyTogetherWithItsDeletedClone() {
        cluster.snapshot(db);
        cluster.accepted(ApiCluster.cloneOf("db", "vm"));
        devices.store(db, span(0, 1, 200));
        keepDeletedVolumes();
        cluster.accepted(new Command.DeleteSnapshot("db", "s"));
        cluster.accepted(new Command.DeleteVolume("db", false));
        assertNothingGoes();

        cluster.accepted(new Command.DeleteVolume("vm", false));
        devices.run(LONG_ENOUGH);
        assertEquals(List.of(cluster.row(mail)), cluster.tables.volumes().rows());
    }

    @Test
    void anEarlierPointOfAReplicaGoesBeforeASnapshotAndTheNewestStays() {
        mailHasALargeSnapshot();
        replicate(true);
        cluster.accepted(
                new Command.ConfigureReplication(
                        PairReplication.GROUP, new ReplicationSettings(PairCluster.HOURLY, 5)));
        receiveAPoint();
        SnapshotId newest = receiveAPoint();
        devices.store(db, span(0, 0, 200), span(1, 1, 200));

        devices.run(LONG_ENOUGH);
        assertEquals(List.of(newest), snapshots(db));
        assertEquals(1, snapshots(mail).size());
        assertMailLosesItsSnapshot();
        assertNothingGoes();
    }

    private SnapshotId receiveAPoint() {
        cluster.now += 3_600_000;
        PointMarks marks = new PointMarks(1, 1, List.of("mark"), List.of(Cluster.GIB));
        advance(state ->
                state.opened(marks, 1, cluster.now, cluster.now)
                        .taking(ReplicationPoint.Kind.RECEIVED, cluster.now));
        SnapshotId point = cluster.take(db, snapshots(db).getLast());
        advance(state -> state.committed(marks));
        return point;
    }

    private void advance(UnaryOperator<ReplicationState> change) {
        ReplicationRow row = ReplicationRule.groupOf(cluster.tables, db).orElseThrow();
        cluster.accepted(
                new Command.AdvanceReplication(
                        row.name(), row.id(), row.step(), change.apply(row.state()), row.status()));
    }

    @Test
    void anOfferedPointGoesAtTheHeadroomIfThatFreesSpace() {
        mailHasALargeSnapshot();
        offerAPoint();
        devices.freeMib = 199;
        devices.store(db, span(0, 0, 1), span(0, 1, 500));
        assertNothingGoes();
        devices.freeMib = 200;
        devices.store(db, span(0, 0, 500), span(1, 1, 500));
        assertNothingGoes();

        devices.freeMib = 199;
        assertEquals(1, devices.run(1).size());
        assertEquals(List.of(), snapshots(db));
        assertTrue(
                lastEvent().matches("dropped point-.* taken by db: 1000MiB, mail: 300MiB.*"),
                lastEvent());
        cluster.accepted(REQUEST_POINT);
    }

    @Test
    void anOfferedPointGoesEarlierIfClientsOverwriteItQuickly() {
        offerAPoint();
        devices.store(db, span(0, 0, 300), span(0, 1, 700));
        devices.freeMib = 810;
        devices.run(1);
        devices.freeMib = 800;
        assertEquals(List.of(), devices.run(1));

        devices.freeMib = 600;
        devices.run(1);
        assertEquals(List.of(), snapshots(db));
    }

    @Test
    void anOfferedPointDoesNotKeepTheDataOfAScheduledSnapshot() {
        SnapshotId snapshot = scheduled(db);
        offerAPoint();
        devices.store(db, span(0, 1, 500));

        devices.run(1);
        assertEquals(List.of(snapshot), snapshots(db));
        devices.run(LONG_ENOUGH);
        assertEquals(List.of(), snapshots(db));
    }

    @Test
    void aNearlyFullPrimaryOffersOnlyItsFinalPoint() {
        replicate(false);
        devices.run(1);
        cluster.refused(ErrorCode.NO_SPACE, "/disk/1", REQUEST_POINT);

        cluster.accepted(new Command.ChangeRole(PairReplication.GROUP, RoleChange.DEMOTE));
        cluster.accepted(REQUEST_POINT);
        SnapshotId last = cluster.take(db, snapshots(db).getLast());
        cluster.accepted(
                new Command.DropPoints(PairReplication.GROUP, List.of(last.value()), "a device"));
        assertEquals(List.of(last), snapshots(db));
    }
}
