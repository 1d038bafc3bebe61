package io.ashlar.ops.replication;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.MasterKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.NewBeginning;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.PointTransfer;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Single cases between two simulated clusters. */
class GroupWorkerTest extends OnTwoSites {

    private void replicate() {
        write(primary, 1, 0, 1, 2, 3, 4, 5);
        assertEquals("", replica.discover(primary.served()));
        cycle(replica, primary);
    }

    @Test
    void aWrongRemoteOrATakenNameGetsNoReplica() {
        assertNames("leads to this cluster", replica.discover(replica.served()));
        replica.createVolume("log");
        assertNames("volume 'log' is taken", replica.discover(primary.served()));
        assertEquals(Optional.empty(), replica.findVolume("data"));
        assertNames(
                "another cluster answers",
                replica.discover(new ModelSite(3, () -> millis).served()));
        replica.accept(new Command.RenameVolume("log", "own", false));
        replicate();
    }

    private static MasterId encrypt(ModelSite site) {
        MasterId key = MasterKey.generate(LocalDate.EPOCH).id();
        site.masterKeys = Set.of(key);
        site.report();
        site.accept(MemoryCluster.encryptWith(key));
        return key;
    }

    @Test
    void aReplicaFollowsItsClustersEncryptionSetting() {
        primary.accept(new Command.ChangeSettings("data", Map.of("compression", "zstd")));
        MasterId key = encrypt(replica);
        replicate();
        assertEquals(key, replica.volume("data").volume().policy().key().orElseThrow().master());
        assertEquals(primary.content(), replica.content());
    }

    @Test
    void anEncryptedVolumeGetsAReplicaOnceThatCanBeEncrypted() {
        primary.accept(new Command.DeleteReplication(ModelSite.GROUP, false));
        List.of("data", "log")
                .forEach(name ->
                        primary.accept(new Command.RenameVolume(name, "old-" + name, true)));
        encrypt(primary);
        primary.offer();
        assertNames("--encryption on", replica.discover(primary.served()));
        MasterId key = encrypt(replica);
        assertEquals("", replica.discover(primary.served()));
        assertEquals(key, replica.volume("data").volume().policy().key().orElseThrow().master());
    }

    @Test
    void aReplicaWithoutRoomKeepsItsPoint() {
        replicate();
        List<List<Integer>> before = replica.content();
        write(primary, 2, 0);
        replica.setFull(true);
        assertFails("no room", () -> cycle(replica, primary));
        assertNames("no room", replica.group().status().failure());
        assertEquals(before, replica.content());
        replica.setFull(false);
        cycle(replica, primary);
        assertEquals(primary.content(), replica.content());
    }

    @Test
    void idleVolumesStayCurrentWithoutATakeover() {
        replicate();
        Supplier<List<Lease>> leases =
                () ->
                        Stream.concat(primary.disks().stream(), replica.disks().stream())
                                .map(disk -> disk.row().lease())
                                .toList();
        List<Lease> before = leases.get();
        millis += 3_600_000;
        cycle(replica, primary);
        assertEquals(before, leases.get());
        assertEquals(0, replica.group().lagMillis(millis));
    }

    @Test
    void aFailbackSendsExactlyTheUnion() {
        replicate();
        write(primary, 2, 0, 1);
        replica.changeRole(RoleChange.FORCE_PROMOTE);
        write(replica, 3, 1, 2);
        cycle(replica, primary);
        assertTrue(primary.group().isSplit() && replica.group().isSplit());
        primary.changeRole(RoleChange.REJOIN);
        cycle(primary, replica);
        assertEquals(replica.content(), primary.content());
        assertEquals(3 * Blocks.SIZE, primary.group().status().lastBytes());
        assertEquals(
                2,
                primary.snapshots().stream()
                        .filter(row -> row.name().startsWith("diverged-"))
                        .count());
    }

    @Test
    void theOtherClusterCannotDeleteOrReadAReplicasPoints() {
        replicate();
        List<SnapshotRow> points = replica.snapshots();
        long point = replica.state().points().getLast().id();
        UUID id = replica.group().id();
        for (PeerCall.Action action : PeerCall.Action.values()) {
            replica.catalog.submit(
                    new Command.ServePeer(
                            ModelSite.GROUP,
                            ModelSite.REMOTE,
                            new PeerCall(
                                    id,
                                    primary.served().groups().cluster(),
                                    GroupRole.PRIMARY,
                                    0,
                                    action,
                                    point)));
        }
        assertFails("does not offer", () -> replica.served().reader(ModelSite.GROUP, id, point, 0));
        primary.accept(new Command.DeleteReplication(ModelSite.GROUP, false));
        primary.accept(new Command.DeleteVolume("data", true, true));
        assertFails("no replication group", () -> cycle(replica, primary));
        assertEquals(points, replica.snapshots());
    }

    @Test
    void aRemoteSeesOnlyItsOwnGroups() {
        RemoteCluster third = primary.servedTo("third");
        UUID id = primary.group().id();
        assertEquals(Map.of(), third.groups().groups());
        assertFails(
                "no replication group",
                () ->
                        third.call(
                                ModelSite.GROUP,
                                new PeerCall(
                                        id,
                                        "any",
                                        GroupRole.REPLICA,
                                        0,
                                        PeerCall.Action.REQUEST_POINT,
                                        0)));
        assertFails("no replication group", () -> third.reader(ModelSite.GROUP, id, 3, 0));
    }

    @Test
    void aRepeatedDrillHasOneEffectAndAFailedOneNone() {
        replicate();
        UUID request = new UUID(6, 1);
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    List.of("data-a", "log-a"),
                    ReplicaDrill.run(replica, ModelSite.GROUP, Optional.empty(), "-a", request)
                            .clones());
        }
        replica.createVolume("log-b");
        assertFails(
                "log-b",
                () -> ReplicaDrill.run(replica, ModelSite.GROUP, Optional.empty(), "-b", request));
        assertEquals(Optional.empty(), replica.findVolume("data-b"));
    }

    @Test
    void aBurstOfPointsDoesNotDisplaceOldOnes() {
        replicate();
        ReplicationPoint first = replica.state().points().getFirst();
        for (int value = 2; value < 8; value++) {
            write(primary, value, 0);
            cycle(replica, primary);
        }
        assertEquals(first, replica.state().points().getFirst());
        for (int value = 8; value < 10; value++) {
            millis += 10_000;
            write(primary, value, 0);
            cycle(replica, primary);
        }
        assertEquals(
                List.of(millis - 10_000, millis),
                replica.state().points().stream().map(ReplicationPoint::atMillis).toList());
    }

    @Test
    void aPointEndsTheReportOfLostWrites() {
        replicate();
        replica.disks().getFirst().cutPower();
        write(primary, 2, 0);
        assertFails("has changed meanwhile", () -> cycle(replica, primary));
        cycle(replica, primary);
        assertFalse(replica.volume("data").extents().getFirst().lossUntold());
    }

    @Test
    void anImportedReplicaStaysFencedAndTrustsNoCommonPoint() {
        replicate();
        MemoryTables imported = new MemoryTables();
        TableCopy.read(
                replica.catalog.tables(),
                row -> TableCopy.put(imported, new NewBeginning(5000).of(row)));
        TableCopy.complete(imported);
        VolumeId data = replica.group().volumes().getFirst();
        assertTrue(ReplicationRule.fenced(imported, data).isPresent());
        assertEquals(
                Optional.empty(),
                ReplicationRule.groupOf(imported, data).orElseThrow().state().base());
    }

    @Test
    void thePiecesBeforeAFailedReadCountAsProgress() {
        replicate();
        long size = 4L * PointReader.MAX_BYTES;
        PointReader failsHalfway =
                new PointReader() {
                    @Override
                    public ChangeList changes(Optional<String> since, long from) {
                        return new ChangeList(
                                List.of(new ChangedRange(from, size - from, true)), ChangeList.END);
                    }

                    @Override
                    public byte[] read(List<ChangedRange> ranges) {
                        if (ranges.getFirst().offset() == MAX_BYTES) {
                            throw new StorageException(ErrorCode.UNAVAILABLE, "no answer");
                        }
                        return new byte[MAX_BYTES];
                    }
                };
        ModelSite.Disk disk = replica.disks().getFirst();
        PointCopy copy =
                new PointCopy(
                        new PointSide(
                                _ -> failsHalfway,
                                new PointMarks(1, 1, List.of("mark"), List.of(size)),
                                Optional.empty()),
                        Optional.empty(),
                        List.of(ChangeList.NONE),
                        List.of(disk.row().grown(size, List.of())),
                        replica);

        PointCopy.Progress progress =
                copy.advance(copy.plan(Optional.empty()).orElseThrow(), disk.published(), 8);

        assertEquals(new PointTransfer.Cursor(0, size / 4, size / 4, size), progress.cursor());
        assertFails("no answer", () -> copy.advance(progress, disk.published(), 8));
    }

    private void demote() {
        primary.changeRole(RoleChange.DEMOTE);
        cycle(replica, primary);
    }

    private static void call(
            ModelSite from, ModelSite to, GroupRole role, PeerCall.Action action, long point) {
        to.served()
                .call(
                        ModelSite.GROUP,
                        new PeerCall(
                                to.group().id(),
                                from.served().groups().cluster(),
                                role,
                                -1,
                                action,
                                point));
    }

    @Test
    void aHandoverEndsAlthoughBothSidesLosePower() {
        replicate();
        demote();
        replica.changeRole(RoleChange.PROMOTE);
        call(
                replica,
                primary,
                GroupRole.PROMOTING,
                PeerCall.Action.HAND_OVER,
                primary.state().pending().orElseThrow().id());
        for (ModelSite site : List.of(primary, replica)) {
            ModelSite.Disk disk = site.disks().getFirst();
            disk.cutPower();
            site.writer(disk.row().id(), disk.published()).flush();
        }
        assertFails("neither cluster", () -> cycle(primary, replica));
        assertEquals(ReplicationState.Content.MIXED, primary.state().content());

        cycle(replica, primary);

        assertEquals(GroupRole.PRIMARY, replica.state().role());
        assertEquals(primary.content(), replica.content());
    }

    @Test
    void aLateCallOfAFormerPrimaryIsNoSplitBrain() {
        replicate();
        demote();
        replica.changeRole(RoleChange.PROMOTE);
        cycle(replica, primary);

        call(primary, replica, GroupRole.PRIMARY, PeerCall.Action.STATUS, 0);

        assertEquals(GroupRole.PRIMARY, replica.state().role());
        assertFalse(replica.group().isSplit());
    }

    @Test
    void aRejoinStartsACycleAlthoughTheRunnerMissedThePromotion() {
        replicate();
        ReplicationRow began = replica.group();
        replica.changeRole(RoleChange.FORCE_PROMOTE);
        cycle(replica, primary);
        replica.changeRole(RoleChange.REJOIN);

        assertTrue(RemoteTasks.needsCycleNow(began, replica.group(), false));
        assertFalse(
                RemoteTasks.needsCycleNow(began, replica.group(), true),
                "a failed cycle waits for its backoff");
        cycle(replica, primary);
        assertFalse(RemoteTasks.needsCycleNow(began, replica.group(), false));
    }

    @Test
    void aPlannedMoveKeepsTheReplicasPoints() {
        replicate();
        write(primary, 2, 0);
        demote();
        List<SnapshotRow> points = replica.snapshots();

        replica.changeRole(RoleChange.PROMOTE);
        cycle(replica, primary);

        assertEquals(GroupRole.PRIMARY, replica.state().role());
        assertEquals(4, points.size());
        assertEquals(points, replica.snapshots());
    }

    @Test
    void anAddedVolumeIsTheOnlyOneThatIsCopied() {
        replicate();
        String older = replica.state().points().getLast().name();
        primary.add("index");
        primary.disks().getLast().write(ModelSite.CLIENT, 0, 7);

        cycle(replica, primary);

        assertEquals(primary.content(), replica.content());
        assertEquals(primary.settings(), replica.settings());
        assertEquals(Blocks.SIZE, replica.group().status().lastBytes());
        assertFalse(replica.disks().getLast().admits(ModelSite.CLIENT));
        assertEquals(
                List.of("data-a", "log-a"),
                ReplicaDrill.run(replica, ModelSite.GROUP, Optional.of(older), "-a", new UUID(6, 1))
                        .clones());
        assertFails("only at its one primary", () -> replica.add("other"));
    }

    @Test
    void aVolumeThatOnlyTheFormerPrimaryHasAddedLeavesTheGroupIntact() {
        replicate();
        primary.add("old");
        ModelSite.Disk old = primary.disks().getLast();
        old.write(ModelSite.CLIENT, 0, 7);
        replica.changeRole(RoleChange.FORCE_PROMOTE);
        replica.add("new");
        replica.disks().getLast().write(ModelSite.CLIENT, 0, 8);
        cycle(replica, primary);

        primary.changeRole(RoleChange.REJOIN);
        cycle(primary, replica);

        assertEquals(replica.content(), primary.content());
        assertEquals(7, old.live.content().getFirst());
        assertTrue(old.admits(ModelSite.CLIENT));
    }
}
