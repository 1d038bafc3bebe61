package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.enterMaintenance;
import static io.ashlar.metadata.catalog.Cluster.view;
import static io.ashlar.metadata.catalog.ThinCluster.MIB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.MirrorMove.Reason;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the balancer against servers that copy gradually and report late. */
class BalancerTest {

    private static final VolumePolicy THREE = new VolumePolicy(3, 2);

    private final ThinCluster cluster = new ThinCluster();

    /** Creates three servers that are filled to this percentage, and an empty fourth. */
    private void threeFullAndOneEmpty(int percent) {
        for (int n = 1; n <= 3; n++) {
            cluster.add(n, "zone-" + n, 10_000);
        }
        cluster.create("db", 50, THREE, () -> 2L * percent);
        cluster.add(4, "zone-4", 10_000);
    }

    private Set<Reason> reasons() {
        return cluster.started.stream()
                .map(Command.MoveMirrors::reason)
                .collect(Collectors.toSet());
    }

    private void assertNothingMoves() {
        int before = cluster.started.size();
        cluster.run(40);
        cluster.changeLeader();
        cluster.run(40);
        assertEquals(before, cluster.started.size());
    }

    @Test
    void fillsAFourthServerWithFewMovesAtATime() {
        threeFullAndOneEmpty(70);
        assertEquals(34, cluster.balance(true).planned().size());
        assertEquals(List.of(), cluster.tables.unsettled().rows(), "a dry run moves nothing");
        for (int i = 0; i < 300; i++) {
            cluster.run(1);
            assertTrue(cluster.balance(false).running().size() <= 4);
        }
        assertTrue(cluster.spread() <= 0.10, "spread " + cluster.spread());
        // To come within 10 points, the new device needs 45 %.
        assertTrue(cluster.copiedBytes <= 1.2 * 4500 * MIB, "copied " + cluster.copiedBytes);
        assertNothingMoves();
    }

    @Test
    void doesNotFillASlowDeviceUntilItRecovers() {
        threeFullAndOneEmpty(70);
        cluster.done(new Command.SetDeviceSlow(Cluster.device(40), true, "a test"));
        assertNothingMoves();

        cluster.done(new Command.SetDeviceSlow(Cluster.device(40), false, ""));
        cluster.run(5);
        assertEquals(Set.of(Reason.FILL), reasons());
    }

    @Test
    void keepsAboutATwentiethOfTheDataInFlight() {
        for (int n = 1; n <= 10; n++) {
            cluster.add(n, "zone-" + n, 10_000);
        }
        cluster.create("db", 200, new VolumePolicy(1, 1), () -> 300);
        for (int n = 11; n <= 20; n++) {
            cluster.add(n, "zone-" + n, 10_000);
        }
        cluster.copying = false;
        cluster.run(60);
        assertEquals(200 / 20, cluster.started.size(), 1);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void convergesWithLittleWasteAndThenRests(long seed) {
        Random random = new Random(seed);
        int old = 4 + random.nextInt(3);
        int all = old + 1 + random.nextInt(3);
        for (int n = 1; n <= all; n++) {
            long size = 8000L + random.nextInt(4000);
            cluster.add(
                    n,
                    "zone-" + n,
                    random.nextBoolean() ? new long[] {size} : new long[] {size / 2, size});
            for (int v = 0; n == old && v < 3; v++) {
                cluster.create(
                        "v" + v, 7 * old, new VolumePolicy(1 + v, 1), () -> random.nextInt(250));
            }
        }
        List<DeviceRow> devices = cluster.tables.devices().rows();
        double mean =
                devices.stream().mapToDouble(d -> cluster.used(d.id())).sum()
                        / devices.stream().mapToDouble(DeviceRow::capacityBytes).sum();
        double necessary =
                devices.stream()
                        .mapToDouble(
                                d -> Math.max(0, cluster.used(d.id()) - mean * d.capacityBytes()))
                        .sum();
        for (int i = 0; i < 3; i++) {
            cluster.run(10 + random.nextInt(30));
            cluster.changeLeader();
        }
        cluster.settle();
        assertTrue(cluster.spread() <= 0.10, "spread " + cluster.spread());
        assertTrue(
                cluster.copiedBytes <= 1.2 * necessary,
                cluster.copiedBytes + " bytes for " + necessary);
        assertNothingMoves();
    }

    /** Mirrors that are too large to even out the devices must not move back and forth. */
    @ParameterizedTest
    @MethodSource("seeds")
    void neverLoopsWhereNoBalanceExists(long seed) {
        Random random = new Random(seed);
        for (int n = 1; n <= 6; n++) {
            cluster.add(
                    n,
                    "zone-" + (n <= 3 ? n % 2 : random.nextInt(4)),
                    n <= 3 ? 3000 : 300 + random.nextInt(6000));
            if (n == 3) {
                cluster.create("db", 3, THREE, () -> random.nextInt(800));
                cluster.create("single", 3, new VolumePolicy(1, 1), () -> random.nextInt(500));
            }
        }
        cluster.settle();
        assertTrue(cluster.started.size() <= 12, cluster.started.toString());
        assertNothingMoves();
    }

    @Test
    void correctsZonesBeforeFillAndNeverBreaksThem() {
        for (int n = 1; n <= 3; n++) {
            cluster.add(n, n == 3 ? "b" : "a", 10_000);
        }
        VolumeRow volume = cluster.create("db", 10, THREE, () -> 500);
        cluster.add(4, "c", 10_000);
        cluster.add(5, "b", 10_000);
        cluster.settle();
        assertEquals(
                Set.of(Reason.ZONE),
                cluster.started.stream()
                        .limit(10)
                        .map(Command.MoveMirrors::reason)
                        .collect(Collectors.toSet()));
        assertEquals(Set.of(Reason.ZONE, Reason.FILL), reasons());
        for (ExtentId extent : volume.extents()) {
            assertTrue(cluster.devicesOf(extent).contains(device(40)), "the only device in zone c");
        }
        assertNothingMoves();
    }

    @Test
    void movesAVolumeToItsNewClassAndBalancesOnlyWithinAClass() {
        Optional<DeviceClass> fast = Optional.of(new DeviceClass("nvme"));
        for (int n = 1; n <= 6; n++) {
            cluster.add(
                    n, "zone-" + n, n <= 3 ? Optional.of(new DeviceClass("hdd")) : fast, 10_000);
            if (n == 3) {
                cluster.create("db", 4, THREE, () -> 1000);
            }
        }
        assertNothingMoves();
        VolumeRow volume = cluster.tables.volumes().rows().getFirst();
        view(
                cluster.catalog.submit(
                        new Command.ConfigureVolume(
                                volume.id(), THREE, THREE.withDeviceClass(fast))));
        cluster.settle();
        assertEquals(12, cluster.started.size());
        volume.extents()
                .forEach(extent ->
                        assertEquals(
                                Set.of(device(40), device(50), device(60)),
                                cluster.devicesOf(extent)));
    }

    /** The conditions that pause the balancer. */
    enum Pause {
        DEGRADED,
        MAINTENANCE
    }

    private void pause(Pause pause) {
        cluster.add(5, "zone-5", Optional.of(new DeviceClass("other")), 10_000);
        switch (pause) {
            case DEGRADED -> {
                cluster.create(
                        "lost",
                        1,
                        new VolumePolicy(1, 1)
                                .withDeviceClass(Optional.of(new DeviceClass("other"))),
                        () -> 1);
                cluster.expire(5);
            }
            case MAINTENANCE ->
                    cluster.catalog.submit(enterMaintenance(5, MaintenanceWindow.Check.NONE));
        }
    }

    @ParameterizedTest
    @EnumSource
    void waitsWhilePaused(Pause pause) {
        threeFullAndOneEmpty(70);
        pause(pause);
        assertNothingMoves();
        assertNotEquals("", cluster.balance(false).pause());
    }

    @ParameterizedTest
    @EnumSource
    void relievesNearlyFullDevicesWhilePaused(Pause pause) {
        threeFullAndOneEmpty(100);
        pause(pause);
        cluster.settle();
        assertEquals(Set.of(Reason.FULL), reasons());
        assertEquals(8400 * MIB, cluster.used(device(10)));
    }

    @Test
    void proposesNothingWhileOff() {
        threeFullAndOneEmpty(100);
        cluster.done(new Command.SwitchBalancer(false));
        cluster.done(new Command.Configure(new ClusterSettings(0, Duration.ofHours(1))));
        assertNothingMoves();
        assertFalse(cluster.balance(true).planned().isEmpty());
        cluster.done(new Command.SwitchBalancer(true));
        cluster.run(2);
        assertFalse(cluster.started.isEmpty());
    }

    @Test
    void movesTheOnlyMirrorOfAFullDeviceToALargerOne() {
        cluster.add(1, "zone", 128);
        ExtentId extent =
                cluster.create("db", 1, new VolumePolicy(1, 1), () -> 128).extents().getFirst();
        cluster.add(1, "zone", 128, 1024);
        cluster.settle();
        assertEquals(Set.of(device(11)), cluster.devicesOf(extent));
        assertNothingMoves();
    }

    @Test
    void aGrowingVolumeNeverFillsADeviceWhileOthersHaveSpace() {
        cluster.add(1, "zone", 2000);
        VolumeRow volume = cluster.create("db", 12, new VolumePolicy(1, 1), () -> 0);
        cluster.add(2, "zone", 2000, 2000);
        for (int i = 0; i < 200; i++) {
            volume.extents().forEach(extent -> cluster.write(extent, 2));
            cluster.run(1);
            cluster.tables.devices().rows().forEach(device -> assertTrue(cluster.fill(device) < 1));
        }
    }
}
