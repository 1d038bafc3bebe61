package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.enterMaintenance;
import static io.ashlar.metadata.catalog.Cluster.moveMirror;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static io.ashlar.metadata.catalog.ThinCluster.MIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MirrorMove.Reason;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests requested moves and device drains. The balancer is off. Extent 1 has 400 MiB on the devices
 * 10, 20 and 30.
 */
class MovesTest {

    private static final ExtentId EXTENT = new ExtentId(1);
    private static final Set<DeviceId> AS_CREATED = Set.of(device(10), device(20), device(30));

    private final ThinCluster cluster = new ThinCluster();

    @BeforeEach
    void createAVolumeAndAddDevices() {
        for (int n = 1; n <= 3; n++) {
            cluster.add(n, "zone-" + n, 1000);
        }
        cluster.done(new Command.SwitchBalancer(false));
        cluster.create("db", 1, new VolumePolicy(3, 2), () -> 400);
        cluster.add(1, "zone-1", 1000, 1000);
        cluster.add(4, "zone-4", 1000);
    }

    private Command move(int from, int to) {
        return moveMirror(cluster.mirrorOn(EXTENT, from), to);
    }

    private static Command drain(int device, boolean draining) {
        return new Command.DrainDevice(server(device / 10), device(device), draining);
    }

    private void assertRefused(Command command, ErrorCode code, String reason) {
        List<ExtentRow> extents = cluster.tables.extents().rows();
        List<DeviceRow> devices = cluster.tables.devices().rows();
        cluster.refused(code, reason, command);
        assertEquals(extents, cluster.tables.extents().rows());
        assertEquals(devices, cluster.tables.devices().rows());
    }

    private void assertCancelled() {
        assertEquals(AS_CREATED, cluster.devicesOf(EXTENT));
        assertEquals(List.of(), cluster.row(EXTENT).retiring());
        assertEquals(Optional.empty(), cluster.row(EXTENT).move());
        assertEquals(NewsKind.MOVE_CANCELLED, cluster.events().getLast());
    }

    @ParameterizedTest
    @ValueSource(ints = {40, 11})
    void aMoveCompletesUnderChangingLeadersAndIsNeverDegraded(int target) {
        Command move = move(10, target);
        cluster.done(move);
        cluster.done(move);
        int events = cluster.events().size();
        while (cluster.row(EXTENT).move().isPresent()) {
            assertEquals(0, cluster.status().volumesDegraded());
            assertEquals(1, cluster.balance(false).running().size());
            cluster.changeLeader();
            cluster.run(1);
        }
        assertEquals(Set.of(device(target), device(20), device(30)), cluster.devicesOf(EXTENT));
        assertEquals(400 * MIB, cluster.copiedBytes);
        assertEquals(
                List.of(NewsKind.MIRROR_MOVED), cluster.events().stream().skip(events).toList());
    }

    @Test
    void twoMirrorsOnOneServerAreOneCopy() {
        cluster.done(move(10, 11));
        cluster.expire(3);
        cluster.run(10);
        assertEquals(3, cluster.row(EXTENT).inSync().size());
        assertEquals(1, cluster.status().volumesDegraded());
        assertEquals(
                List.of(new VolumeHealth(2, 2)), new VolumePages(cluster::list).all(true).health());
        cluster.revive(3);
        cluster.settle();
        assertEquals(Set.of(device(11), device(20), device(30)), cluster.devicesOf(EXTENT));
    }

    @Test
    void aDeviceThatReturnsBesideItsReplacementDoesNotDisplaceAnotherServer() {
        cluster.drainServer(4);
        cluster.done(new Command.ReportDevice(server(1), device(10), true));
        cluster.copying = false;
        cluster.run(1);
        cluster.step(Duration.ofMinutes(10).toNanos());
        cluster.addMember(cluster.mirrorOn(EXTENT, 11));
        cluster.removeMember(cluster.mirrorOn(EXTENT, 30));
        cluster.done(new Command.ReportDevice(server(1), device(10), false));
        cluster.run(1);
        cluster.copying = true;
        cluster.settle();
        assertEquals(AS_CREATED, cluster.devicesOf(EXTENT));
    }

    @Test
    void aDrainPrefersAFullerDeviceToASlowOne() {
        cluster.foreign.put(device(40), 300 * MIB);
        cluster.done(new Command.SetDeviceSlow(device(11), true, "a test"));
        cluster.run(2);
        cluster.done(drain(10, true));
        cluster.run(30);

        assertEquals(Set.of(device(40), device(20), device(30)), cluster.devicesOf(EXTENT));
    }

    @Test
    void aMoveWhoseSourceDiesCompletesFromTheOtherMirrors() {
        cluster.done(move(10, 40));
        cluster.expire(1);
        cluster.run(10);
        assertEquals(Set.of(device(40), device(20), device(30)), cluster.devicesOf(EXTENT));
    }

    @Test
    void aMoveWhoseTargetDiesIsCancelledAfterAMinute() {
        cluster.done(move(10, 40));
        cluster.expire(4);
        cluster.run(59);
        assertTrue(cluster.row(EXTENT).move().isPresent());
        cluster.run(3);
        assertCancelled();
    }

    @Test
    void aMoveWhoseTargetFillsUpIsCancelled() {
        cluster.done(move(10, 40));
        cluster.run(1);
        cluster.foreign.put(device(40), 860 * MIB);
        cluster.run(3);
        assertCancelled();
    }

    @Test
    void aMoveThatMakesNoProgressIsCancelledAfterAnHour() {
        cluster.done(move(10, 40));
        cluster.copying = false;
        cluster.run(1);
        cluster.step(Duration.ofMinutes(59).toNanos());
        assertTrue(cluster.row(EXTENT).move().isPresent());
        cluster.step(Duration.ofMinutes(2).toNanos());
        assertCancelled();
    }

    @Test
    void aMoveSurvivesGrowthAndEndsWithItsVolume() {
        VolumeRow volume = cluster.tables.volumes().rows().getFirst();
        cluster.done(move(10, 40));
        view(cluster.catalog.submit(new Command.GrowVolume(volume.id(), 2 * ThinCluster.EXTENT)));
        cluster.run(1);
        assertTrue(cluster.row(EXTENT).move().isPresent());
        cluster.catalog.submit(
                new Command.ReleaseLease(volume.id(), volume.lease().holder().orElseThrow(), 1));
        cluster.done(new Command.DeleteVolume("db", false).permanently());
        cluster.settle();
        assertEquals(List.of(), cluster.tables.locations().rows());
        assertEquals(Usage.NONE, cluster.tables.usage().get(device(40)).orElse(Usage.NONE));
    }

    @Test
    void refusesAMoveThatBreaksARule() {
        cluster.add(5, "zone-2", 1000);
        cluster.add(6, "zone-6", 410);
        assertRefused(move(10, 10), ErrorCode.UNPLACEABLE, "already on that device");
        assertRefused(
                move(10, 20), ErrorCode.UNPLACEABLE, "server 'server-2' already has a mirror");
        assertRefused(move(10, 50), ErrorCode.UNPLACEABLE, "zone 'zone-2'");
        assertRefused(move(10, 60), ErrorCode.NO_SPACE, "it needs 400MiB");
        assertRefused(move(10, 99), ErrorCode.NOT_FOUND, "no device");
        cluster.expire(4);
        assertRefused(move(10, 40), ErrorCode.UNPLACEABLE, "its server is down");
        cluster.done(move(20, 50));
        assertRefused(move(10, 11), ErrorCode.CONFLICT, "already being moved");
    }

    @Test
    void movesAllMirrorsOfARequestOrNone() {
        cluster.drainServer(4);
        cluster.done(drain(11, true));
        VolumeRow big = cluster.create("big", 2, new VolumePolicy(3, 2), () -> 290);
        cluster.done(new Command.DrainServer(server(4), false));
        List<MirrorId> mirrors =
                Stream.concat(Stream.of(EXTENT), big.extents().stream())
                        .map(extent -> cluster.mirrorOn(extent, 10))
                        .toList();
        assertRefused(
                new Command.MoveMirrors(mirrors, List.of(device(40)), Reason.OPERATOR),
                ErrorCode.NO_SPACE,
                "extent 1 of volume 'big'");
    }

    @Test
    void refusesToLeaveTheClassOrToDrainItsLastDevice() {
        Optional<DeviceClass> fast = Optional.of(new DeviceClass("nvme"));
        cluster.add(5, "zone-5", fast, 1000);
        ExtentId extent =
                cluster.create("fast", 1, new VolumePolicy(1, 1).withDeviceClass(fast), () -> 10)
                        .extents()
                        .getFirst();
        assertRefused(
                moveMirror(cluster.mirrorOn(extent, 50), 40),
                ErrorCode.UNPLACEABLE,
                "requires device class 'nvme'");
        assertRefused(drain(50, true), ErrorCode.UNPLACEABLE, "last device of class 'nvme'");
    }

    @Test
    void aDrainEmptiesADeviceEvenWhileTheBalancerIsOff() {
        cluster.drainServer(4);
        cluster.done(drain(10, true));
        cluster.settle();
        assertEquals(Set.of(device(11), device(20), device(30)), cluster.devicesOf(EXTENT));
        assertRefused(drain(11, true), ErrorCode.UNPLACEABLE, "cannot be drained");
    }

    @Test
    void undoingADrainCancelsItsMoves() {
        cluster.copying = false;
        cluster.done(drain(20, true));
        cluster.run(12);
        assertEquals(Reason.DRAIN, cluster.row(EXTENT).move().orElseThrow().reason());
        cluster.done(drain(20, false));
        cluster.run(1);
        assertCancelled();
    }

    @Test
    void aDrainThatLosesItsTargetIsReported() {
        cluster.done(drain(20, true));
        assertEquals(List.of(), cluster.balance(false).problems());
        cluster.foreign.put(device(40), 900 * MIB);
        cluster.settle();
        assertEquals(
                List.of(ProblemKind.DEVICE_STUCK.id()),
                cluster.balance(false).problems().stream().map(Problem::kind).toList());
    }

    @Test
    void anExtentWithOneCopyIsRepairedAfterAMinuteAndOneWithTwoIsNot() {
        cluster.add(5, "zone-5", 1000);
        cluster.expire(2);
        cluster.run(120);
        assertEquals(AS_CREATED, cluster.devicesOf(EXTENT));
        cluster.revive(2);
        cluster.settle();
        cluster.expire(2);
        cluster.expire(3);
        cluster.run(59);
        assertEquals(AS_CREATED, cluster.devicesOf(EXTENT));
        cluster.run(20);
        assertEquals(Set.of(device(10), device(40), device(50)), cluster.devicesOf(EXTENT));
    }

    @Test
    void extentsWithOneCopyAreRepairedBeforeOthers() {
        cluster.done(new Command.Configure(new ClusterSettings(0, Duration.ofSeconds(5))));
        cluster.drainServer(4);
        cluster.add(1, "zone-1", 100_000, 100_000);
        cluster.add(2, "zone-2", 100_000);
        cluster.add(3, "zone-3", 100_000);
        cluster.create("three", 100, new VolumePolicy(3, 2), () -> 0);
        cluster.drainServer(3);
        ExtentId two =
                cluster.create("two", 1, new VolumePolicy(2, 1), () -> 0).extents().getFirst();
        cluster.done(new Command.DrainServer(server(3), false));
        cluster.add(5, "zone-5", 100_000);
        cluster.expire(2);
        cluster.run(1);
        cluster.step(Duration.ofSeconds(5).toNanos());
        assertEquals(3, cluster.row(two).mirrors().size());
        List<MirrorId> added =
                cluster.tables.unsettled().page(EXTENT, two, Integer.MAX_VALUE).stream()
                        .map(entry -> cluster.row(entry.getKey()).mirrors().getLast())
                        .toList();
        assertEquals(102, added.size());
        assertEquals(
                cluster.row(two).mirrors().getLast(),
                Collections.min(added),
                "the first new mirror");
    }

    @Test
    void maintenanceCountsTwoMirrorsOnOneServerAsOneCopy() {
        cluster.done(move(10, 11));
        cluster.expire(3);
        cluster.run(10);

        assertRefused(
                enterMaintenance(2, MaintenanceWindow.Check.SPARE_COPY),
                ErrorCode.CONFLICT,
                "would keep 1 of 3 copies");

        cluster.done(enterMaintenance(2, MaintenanceWindow.Check.NONE));
        assertFalse(
                MaintenanceRule.lacksOnlyMirrorsInMaintenance(
                        cluster.tables, cluster.tables.volumes().rows().getFirst()));
    }

    @Test
    void maintenanceExpectsAnUnfinishedMoveToComplete() {
        cluster.done(move(10, 40));
        cluster.done(enterMaintenance(2, MaintenanceWindow.Check.SPARE_COPY));

        assertRefused(
                enterMaintenance(4, MaintenanceWindow.Check.SPARE_COPY),
                ErrorCode.CONFLICT,
                "would keep 1 of 3 copies");
    }

    @Test
    void aMoveKeepsItsSourceIfALostMirrorWouldBeRebuiltOnThatDevice() {
        cluster.done(drain(11, true));
        cluster.foreign.put(device(10), 300 * MIB);
        MirrorId source = cluster.mirrorOn(EXTENT, 10);
        cluster.done(move(10, 40));
        cluster.expire(3);
        cluster.run(10);

        cluster.step(Duration.ofMinutes(10).toNanos());
        cluster.settle();

        assertEquals(Set.of(device(10), device(20), device(40)), cluster.devicesOf(EXTENT));
        assertEquals(source, cluster.mirrorOn(EXTENT, 10));
        assertEquals(Optional.empty(), cluster.row(EXTENT).move());
        assertTrue(cluster.events().contains(NewsKind.MOVE_CANCELLED));
        assertEquals(400 * MIB, cluster.copiedBytes);
    }

    /** The extents of a volume share its copy rate, and the first ones are served first. */
    @Test
    void aMoveThatWaitsBehindOthersOfItsVolumeHasNotStalled() {
        VolumeRow volume = cluster.create("one", 2, new VolumePolicy(1, 1), () -> 30);
        cluster.add(5, "zone-5", 1000);
        ExtentId first = volume.extents().getFirst();
        ExtentId second = volume.extents().getLast();
        cluster.done(moveMirror(cluster.row(first).mirrors().getFirst(), 50));
        cluster.run(1);
        cluster.copying = false;
        cluster.done(moveMirror(cluster.row(second).mirrors().getFirst(), 50));
        cluster.run(1);
        cluster.step(Duration.ofMinutes(40).toNanos()); // shows the progress of the first move

        cluster.step(Duration.ofMinutes(40).toNanos());
        assertTrue(cluster.row(second).move().isPresent());

        cluster.step(Duration.ofMinutes(40).toNanos());
        assertEquals(Optional.empty(), cluster.row(second).move());
    }
}
