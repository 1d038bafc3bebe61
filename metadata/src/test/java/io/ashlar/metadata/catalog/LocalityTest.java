package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.id.Opener;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that a mirror follows its volume's owner. */
class LocalityTest {

    private static final VolumePolicy THREE = new VolumePolicy(3, 2);
    private static final int DELAY_SECONDS = 60;
    private static final int EXTENTS = 6;

    private final ThinCluster cluster = new ThinCluster();

    /** Creates a volume on the first three servers, and adds the fourth. */
    private void create(long extentMib, String fourthZone, Optional<DeviceClass> fourthClass) {
        cluster.done(
                new Command.Configure(new ClusterSettings(0, Duration.ofSeconds(DELAY_SECONDS))));
        for (int n = 1; n <= 3; n++) {
            cluster.add(n, "zone-" + n, 10_000);
        }
        cluster.create("db", EXTENTS, THREE, () -> extentMib);
        cluster.add(4, fourthZone, fourthClass, 10_000);
    }

    private void create() {
        create(100, "zone-4", Optional.empty());
    }

    private VolumeRow volume() {
        return cluster.tables.volumes().rows().getFirst();
    }

    private ServerId server(int n) {
        return cluster.tables.devices().require(Cluster.device(10 * n)).server();
    }

    private void publish(String node, boolean shared) {
        assertInstanceOf(
                Answer.Volume.class,
                cluster.catalog.submit(new Command.PublishVolume("db", node, false, shared)));
    }

    private void attachAt(int n, String address) {
        cluster.clients.clear();
        cluster.clients.add(new AttachedClient(volume().id(), server(n), "nbd", address, false));
        assertInstanceOf(
                Answer.LeaseGranted.class,
                cluster.catalog.submit(
                        new Command.AcquireLease(volume().id(), new Holder(server(n), 1), true)));
    }

    private void useOn(int n) {
        publish(server(n).name() + ".example.com", false);
        attachAt(n, "192.0.2.1");
    }

    private long extentsOn(int n) {
        return volume().extents().stream()
                .filter(extent -> cluster.devicesOf(extent).contains(Cluster.device(10 * n)))
                .count();
    }

    private long localityMoves() {
        cluster.run(2 * DELAY_SECONDS);
        cluster.settle();
        return cluster.started.stream()
                .filter(move -> move.reason() == MirrorMove.Reason.LOCALITY)
                .count();
    }

    @Test
    void eachExtentGetsOneLocalMirrorAfterTheDelay() {
        create();
        useOn(4);
        cluster.run(DELAY_SECONDS);
        assertEquals(List.of(), cluster.started);

        assertEquals(EXTENTS, localityMoves());
        assertEquals(EXTENTS, extentsOn(4));
        volume().extents().forEach(extent -> assertEquals(3, cluster.devicesOf(extent).size()));
        cluster.changeLeader();
        assertEquals(EXTENTS, localityMoves());
    }

    @Test
    void aKubernetesNodeIsRecognizedByItsId() {
        create();
        publish("node:" + server(4).name(), false);
        attachAt(4, "192.0.2.1");

        assertEquals(EXTENTS, localityMoves());
    }

    @Test
    void anOwnerIsRecognizedByItsAddress() {
        create();
        UUID id = new UUID(1, 1);
        assertInstanceOf(
                Answer.Volume.class,
                cluster.catalog.submit(
                        new Command.TakeVolume(
                                volume().id(),
                                new Opener("other-name", id, id, "nbd0", id, ""),
                                false)));
        attachAt(4, "192.0.2.1");
        assertEquals(0, localityMoves());

        attachAt(4, cluster.tables.servers().require(server(4)).nbdAddress().host());
        assertEquals(EXTENTS, localityMoves());
    }

    @Test
    void aShortVisitMovesNothing() {
        create();
        publish(server(4).name(), false);
        for (int visit = 0; visit < 4; visit++) {
            attachAt(4, "192.0.2.1");
            cluster.run(DELAY_SECONDS / 2);
            attachAt(1, "192.0.2.1");
            cluster.run(DELAY_SECONDS / 2);
        }
        assertEquals(0, localityMoves());
    }

    @Test
    void aSharedVolumeHasNoLocalServer() {
        create();
        publish(server(4).name(), true);
        publish("another", true);
        attachAt(4, "192.0.2.1");
        assertEquals(0, localityMoves());
    }

    @Test
    void theMirrorOfTheSameZoneMoves() {
        create(100, "zone-2", Optional.empty());
        useOn(4);
        assertEquals(EXTENTS, localityMoves());
        assertEquals(0, extentsOn(2));
    }

    @Test
    void aMirrorKeepsItsDeviceClass() {
        create(100, "zone-4", Optional.of(new DeviceClass("hdd")));
        useOn(4);
        assertEquals(0, localityMoves());
    }

    @Test
    void levellingLeavesLocalMirrorsWhereTheyAre() {
        create(700, "zone-4", Optional.empty());
        useOn(4);
        var _ = localityMoves();
        int moves = cluster.started.size();
        var _ = localityMoves();
        assertEquals(EXTENTS, extentsOn(4));
        assertEquals(moves, cluster.started.size());
    }

    @Test
    void aFillingDeviceTakesNoMoreAndThenGivesThemUpForGood() {
        create(500, "zone-4", Optional.empty());
        cluster.foreign.put(Cluster.device(40), 6400 * ThinCluster.MIB);
        useOn(4);
        assertEquals(2, localityMoves());

        cluster.foreign.put(Cluster.device(40), 7700 * ThinCluster.MIB);
        assertEquals(2, localityMoves());
        assertEquals(1, extentsOn(4));
        assertEquals(2, localityMoves());
    }

    @Test
    void nothingMovesWhileTheBalancerIsOff() {
        create();
        useOn(4);
        cluster.done(new Command.SwitchBalancer(false));
        assertEquals(0, localityMoves());
    }
}
