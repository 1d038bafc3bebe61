package io.ashlar.ops.machine;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static io.ashlar.ops.testing.MemoryCluster.spaceReport;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FreeCapacityTest {

    private static final long GIB = 1L << 30;

    private final MemoryCluster catalog = new MemoryCluster(() -> 0);
    private int servers;

    private void server(String zone, long gib) {
        int n = ++servers;
        catalog.register(n, "s" + n, zone, device(n, "/disk", gib * GIB));
    }

    private static Command create(String name, long size, int mirrors) {
        return new Command.CreateVolume(
                new UUID(5, name.hashCode()), name, size, 0, new VolumePolicy(mirrors, 1));
    }

    private FreeCapacity free(VolumePolicy policy) {
        return FreeCapacity.of(catalog.servers(), policy);
    }

    @Test
    void eachMirrorNeedsItsOwnServerOrZone() {
        server("a", 100);
        server("a", 10);
        server("b", 4);
        assertEquals(114 * GIB, free(new VolumePolicy(1, 1)).availableBytes());
        assertEquals(14 * GIB, free(new VolumePolicy(2, 1)).availableBytes());
        assertEquals(4 * GIB, free(new VolumePolicy(3, 1)).availableBytes());
        assertEquals(4 * GIB, free(new VolumePolicy(2, 1).withStrictZones(true)).availableBytes());
        assertEquals(FreeCapacity.NONE, free(new VolumePolicy(4, 1)));
        assertEquals(FreeCapacity.NONE, free(new VolumePolicy(3, 1).withStrictZones(true)));
        assertEquals(
                FreeCapacity.NONE,
                free(new VolumePolicy(1, 1).withDeviceClass(Optional.of(new DeviceClass("nvme")))));
    }

    @Test
    void onlyTheUsableSpaceOfADeviceCounts() {
        server("a", 100);
        catalog.heartbeat(1, spaceReport("1", 1, GIB, 74 * GIB));
        catalog.submit(create("thin", 50 * GIB, 1));
        assertEquals(25 * GIB, free(new VolumePolicy(1, 1)).availableBytes());
        assertEquals(
                Optional.of(74 * GIB),
                FreeCapacity.writableBytes(catalog.servers(), new VolumePolicy(1, 1)));
    }

    @Test
    void aServerThatIsDownOrDrainingAddsNothing() {
        server("a", 1);
        server("b", 2);
        server("c", 4);
        catalog.expire(2);
        catalog.submit(new Command.DrainServer(new ServerId("s3"), true));
        assertEquals(new FreeCapacity(GIB, 10 * GIB), free(new VolumePolicy(1, 1)));
    }

    @Test
    void theMetadataGroupAcceptsTheLargestSizeAndNotAnExtentMore() {
        server("a", 8);
        server("b", 8);
        server("c", 5);
        long largest = free(new VolumePolicy(3, 1)).largestBytes();
        assertEquals(48 * GIB, largest);
        assertInstanceOf(
                Answer.Rejected.class,
                catalog.submit(create("more", largest + VolumePolicy.DEFAULT_EXTENT, 3)));
        assertInstanceOf(Answer.Volume.class, catalog.submit(create("all", largest, 3)));
        assertEquals(new FreeCapacity(0, 2 * GIB), free(new VolumePolicy(3, 1)));
        assertInstanceOf(Answer.Rejected.class, catalog.submit(create("more", 2 * GIB + 512, 3)));
        assertInstanceOf(Answer.Volume.class, catalog.submit(create("remainder", 2 * GIB, 3)));
    }
}
