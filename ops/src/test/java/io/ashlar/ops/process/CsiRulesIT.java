package io.ashlar.ops.process;

import static io.ashlar.common.rpc.Status.ABORTED;
import static io.ashlar.common.rpc.Status.ALREADY_EXISTS;
import static io.ashlar.common.rpc.Status.FAILED_PRECONDITION;
import static io.ashlar.common.rpc.Status.INVALID_ARGUMENT;
import static io.ashlar.common.rpc.Status.NOT_FOUND;
import static io.ashlar.common.rpc.Status.OUT_OF_RANGE;
import static io.ashlar.common.rpc.Status.UNIMPLEMENTED;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.csi.message.AccessMode;
import io.ashlar.ops.csi.message.Capability;
import io.ashlar.ops.csi.message.ControllerCalls;
import io.ashlar.ops.csi.message.ControllerCalls.Capacity;
import io.ashlar.ops.csi.message.ControllerCalls.CreateSnapshot;
import io.ashlar.ops.csi.message.ControllerCalls.CreateVolume;
import io.ashlar.ops.csi.message.ControllerCalls.Created;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.ControllerCalls.GetCapacity;
import io.ashlar.ops.csi.message.ControllerCalls.Modify;
import io.ashlar.ops.csi.message.ControllerCalls.OneVolume;
import io.ashlar.ops.csi.message.ControllerCalls.Publish;
import io.ashlar.ops.csi.message.ControllerCalls.Published;
import io.ashlar.ops.csi.message.ControllerCalls.Taken;
import io.ashlar.ops.csi.message.ControllerCalls.Unpublish;
import io.ashlar.ops.csi.message.GroupCalls.CreateGroup;
import io.ashlar.ops.csi.message.GroupCalls.Group;
import io.ashlar.ops.csi.message.GroupCalls.GroupResponse;
import io.ashlar.ops.csi.message.GroupCalls.OneGroup;
import io.ashlar.ops.csi.message.IdentityCalls.Nothing;
import io.ashlar.ops.csi.message.IdentityCalls.PluginCapabilities;
import io.ashlar.ops.csi.message.IdentityCalls.Ready;
import io.ashlar.ops.csi.message.IdentityCalls.Service;
import io.ashlar.ops.csi.message.NodeCalls;
import io.ashlar.ops.csi.message.Snapshot;
import io.ashlar.ops.csi.message.SnapshotMetadataCalls.BlockRange;
import io.ashlar.ops.csi.message.SnapshotMetadataCalls.BlockRanges;
import io.ashlar.ops.csi.message.SnapshotMetadataCalls.GetAllocated;
import io.ashlar.ops.csi.message.SnapshotMetadataCalls.GetDelta;
import io.ashlar.ops.csi.message.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Checks the CSI specification's rules for handling requests, without mounting anything. */
@ExtendWith(OnSharedCluster.Plain.class)
@Tag("long")
class CsiRulesIT {

    private static final long MIB = 1 << 20;
    private static final Capability ALONE = CsiDriver.mounted(AccessMode.SINGLE_NODE_WRITER, "");
    private static final Capability SHARED = CsiDriver.block(AccessMode.MULTI_NODE_MULTI_WRITER);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Map<String, String> TWO = Map.of("mirrors", "2");
    private static final String CREATE = "Controller/CreateVolume";
    private static final String DELETE = "Controller/DeleteVolume";
    private static final String MODIFY = "Controller/ControllerModifyVolume";
    private static final String CREATE_GROUP = "GroupController/CreateVolumeGroupSnapshot";
    private static final String GET_GROUP = "GroupController/GetVolumeGroupSnapshot";
    private static final String DELETE_GROUP = "GroupController/DeleteVolumeGroupSnapshot";
    private static final String ALLOCATED = "SnapshotMetadata/GetMetadataAllocated";
    private static final String DELTA = "SnapshotMetadata/GetMetadataDelta";

    private static CreateVolume create(
            String name, Volume.Range range, Map<String, String> parameters, Capability... uses) {
        return new CreateVolume(
                name,
                Optional.of(range),
                List.of(uses),
                parameters,
                Optional.empty(),
                Optional.empty(),
                Map.of());
    }

    private static CreateVolume copy(String name, Volume.Source source) {
        return new CreateVolume(
                name,
                Optional.empty(),
                List.of(ALONE),
                TWO,
                Optional.of(source),
                Optional.empty(),
                Map.of());
    }

    private static Volume made(CsiDriver driver, CreateVolume wanted) {
        return driver.call("Controller/CreateVolume", wanted, Created.class).volume().orElseThrow();
    }

    private static Publish publish(String volume, String node, Capability use, boolean readOnly) {
        return new Publish(volume, node, Optional.of(use), readOnly, Map.of());
    }

    private record Wrong(Status status, String method, Record request) {}

    @Test
    void wrongRequestsGetTheCodeOfTheSpecification(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            Volume.Range small = new Volume.Range(32 * MIB, 0);
            Volume there = made(driver, create("there", small, TWO, ALONE));
            assertEquals(there, made(driver, create("there", small, TWO, ALONE)), "one effect");
            Capability no = new Capability(Optional.empty(), Optional.empty(), Optional.empty());
            String create = "Controller/CreateVolume";
            String publish = "Controller/ControllerPublishVolume";
            String stage = "Node/NodeStageVolume";
            List<Wrong> all =
                    List.of(
                            new Wrong(INVALID_ARGUMENT, create, create("", small, TWO, ALONE)),
                            new Wrong(INVALID_ARGUMENT, create, create("v", small, TWO)),
                            new Wrong(INVALID_ARGUMENT, create, create("v", small, TWO, no)),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    create,
                                    create("v", small, Map.of("mirors", "2"), ALONE)),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    create,
                                    create("v", small, Map.of("mirrors", "many"), ALONE)),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    create,
                                    create(
                                            "v",
                                            small,
                                            TWO,
                                            CsiDriver.mounted(
                                                    AccessMode.MULTI_NODE_MULTI_WRITER, "ext4"))),
                            new Wrong(
                                    OUT_OF_RANGE,
                                    create,
                                    create("v", new Volume.Range(9 * MIB, 5 * MIB), TWO, ALONE)),
                            new Wrong(
                                    ALREADY_EXISTS,
                                    create,
                                    create("there", new Volume.Range(64 * MIB, 0), TWO, ALONE)),
                            new Wrong(NOT_FOUND, create, copy("v", snapshot("there@gone"))),
                            new Wrong(NOT_FOUND, create, copy("v", volume("gone"))),
                            new Wrong(
                                    INVALID_ARGUMENT, "Controller/DeleteVolume", new OneVolume("")),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/ControllerGetVolume",
                                    new OneVolume("gone")),
                            new Wrong(NOT_FOUND, publish, publish("gone", "node:a", ALONE, false)),
                            new Wrong(NOT_FOUND, publish, publish("there", "other", ALONE, false)),
                            new Wrong(
                                    INVALID_ARGUMENT, publish, publish("there", "", ALONE, false)),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/ControllerExpandVolume",
                                    new ControllerCalls.Expand(
                                            "gone", Optional.of(small), Optional.empty())),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    "Controller/ControllerExpandVolume",
                                    new ControllerCalls.Expand(
                                            "there", Optional.empty(), Optional.empty())),
                            new Wrong(
                                    ABORTED,
                                    "Controller/ListVolumes",
                                    new ControllerCalls.ListVolumes(0, "nonsense")),
                            new Wrong(
                                    ABORTED,
                                    "Controller/ListSnapshots",
                                    new ControllerCalls.ListSnapshots(0, "nonsense", "", "")),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/CreateSnapshot",
                                    new CreateSnapshot("gone", "s", Map.of())),
                            new Wrong(
                                    FAILED_PRECONDITION,
                                    stage,
                                    new NodeCalls.Stage(
                                            "there",
                                            Map.of(),
                                            "/nowhere",
                                            Optional.of(ALONE),
                                            Map.of())),
                            new Wrong(
                                    NOT_FOUND,
                                    stage,
                                    new NodeCalls.Stage(
                                            "gone",
                                            Map.of(),
                                            "/nowhere",
                                            Optional.of(ALONE),
                                            Map.of())),
                            new Wrong(
                                    FAILED_PRECONDITION,
                                    "Node/NodePublishVolume",
                                    new NodeCalls.Publish(
                                            "there",
                                            Map.of(),
                                            "/nowhere",
                                            "/at",
                                            Optional.of(ALONE),
                                            false,
                                            Map.of())),
                            new Wrong(
                                    NOT_FOUND,
                                    "Node/NodeGetVolumeStats",
                                    new NodeCalls.Stats("there", "/nowhere", "")),
                            new Wrong(
                                    NOT_FOUND,
                                    "Node/NodeUnstageVolume",
                                    new NodeCalls.Leave("../" + scratch.getFileName(), "/nowhere")),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/GetSnapshot",
                                    new ControllerCalls.GetSnapshot("there@gone")),
                            new Wrong(NOT_FOUND, MODIFY, new Modify("gone", TWO)),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    MODIFY,
                                    new Modify("there", Map.of("encrypted", "true"))),
                            new Wrong(
                                    Status.RESOURCE_EXHAUSTED,
                                    MODIFY,
                                    new Modify("there", Map.of("mirrors", "4"))),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    CREATE_GROUP,
                                    new CreateGroup("g", List.of(), Map.of())),
                            new Wrong(
                                    NOT_FOUND,
                                    CREATE_GROUP,
                                    new CreateGroup("g", List.of("there", "gone"), Map.of())),
                            new Wrong(NOT_FOUND, GET_GROUP, new OneGroup("gone", List.of())),
                            new Wrong(INVALID_ARGUMENT, ALLOCATED, new GetAllocated("", 0, 0)),
                            new Wrong(NOT_FOUND, DELTA, new GetDelta("there@a", "there@b", 0, 0)),
                            new Wrong(UNIMPLEMENTED, "Controller/Unknown", new OneVolume("x")));
            List<String> other = new ArrayList<>();
            for (Wrong wrong : all) {
                Status status = driver.refused(wrong.method(), wrong.request());
                if (status != wrong.status()) {
                    other.add(status + " to " + wrong);
                }
            }
            assertEquals(List.of(), other);
            assertEquals(List.of("there"), volumes(driver, 0), "nothing was made");
        }
    }

    private static Volume.Source snapshot(String id) {
        return new Volume.Source(Optional.of(new Volume.OfSnapshot(id)), Optional.empty());
    }

    private static Volume.Source volume(String id) {
        return new Volume.Source(Optional.empty(), Optional.of(new Volume.OfVolume(id)));
    }

    /** Lists all volumes, in pages of at most {@code most} entries. */
    private static List<String> volumes(CsiDriver driver, int most) {
        List<String> names = new ArrayList<>();
        String next = "";
        do {
            ControllerCalls.Volumes page =
                    driver.call(
                            "Controller/ListVolumes",
                            new ControllerCalls.ListVolumes(most, next),
                            ControllerCalls.Volumes.class);
            assertTrue(most == 0 || page.entries().size() <= most);
            page.entries().forEach(entry -> names.add(entry.volume().orElseThrow().id()));
            next = page.next();
        } while (!next.isEmpty());
        return names;
    }

    @Test
    void whatIsThereIsListedCopiedAndGoes(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            Volume.Range small = new Volume.Range(32 * MIB, 0);
            made(driver, create("one", small, TWO, ALONE));
            CreateSnapshot wanted = new CreateSnapshot("one", "monday", Map.of());
            Snapshot taken = taken(driver, wanted);
            assertEquals(taken, taken(driver, wanted), "one effect");
            assertEquals(32 * MIB, made(driver, copy("two", snapshot(taken.id()))).capacityBytes());
            made(driver, copy("three", volume("one")));
            assertEquals(List.of("one", "three", "two"), volumes(driver, 2));
            assertEquals(
                    ALREADY_EXISTS,
                    driver.refused(
                            "Controller/CreateSnapshot",
                            new CreateSnapshot("two", "monday", Map.of())));

            driver.call("Controller/DeleteVolume", new OneVolume("one"), Done.class);
            assertEquals(
                    Optional.of(taken),
                    driver.call(
                                    "Controller/GetSnapshot",
                                    new ControllerCalls.GetSnapshot(taken.id()),
                                    Taken.class)
                            .snapshot(),
                    "it outlives its volume");
            for (int i = 0; i < 2; i++) {
                driver.call(
                        "Controller/DeleteSnapshot",
                        new ControllerCalls.DeleteSnapshot(taken.id()),
                        Done.class);
                driver.call("Controller/DeleteVolume", new OneVolume("one"), Done.class);
            }
            assertEquals(List.of("three", "two"), volumes(driver, 0));
        }
    }

    /** Interrupted calls leave temporary snapshots behind that no caller knows about. */
    @Test
    void whatCopyingLeftBehindKeepsNoVolume(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(driver, create("one", new Volume.Range(32 * MIB, 0), TWO, ALONE));
            made(driver, copy("three", volume("one")));
            String digest = Program.run(LIMIT, "sh", "-c", "printf three | sha256sum | head -c 40");
            cluster.ashlar("snapshot", "create", "one@csi-source-" + digest);
            made(driver, copy("three", volume("one")));
            cluster.ashlarFails("snapshot", "delete", "one@csi-source-" + digest);

            cluster.ashlar("snapshot", "create", "one@csi-source-other");
            driver.call("Controller/DeleteVolume", new OneVolume("one"), Done.class);
            assertEquals(List.of("three"), volumes(driver, 0));
        }
    }

    /** With topology enabled, nothing is provisioned until the nodes have reported their zones. */
    @Test
    void thereIsNoTopologyUnasked(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            List<Service> services =
                    driver
                            .call(
                                    "Identity/GetPluginCapabilities",
                                    new Nothing(),
                                    PluginCapabilities.class)
                            .capabilities()
                            .stream()
                            .flatMap(capability -> capability.service().stream())
                            .toList();
            assertEquals(
                    List.of(new Service(1), new Service(3), new Service(4)),
                    services,
                    "2 is topology");
            assertEquals(
                    Optional.empty(),
                    driver.call("Node/NodeGetInfo", new Nothing(), NodeCalls.Info.class)
                            .topology());
        }
    }

    private static Volume.Topology zone(String name) {
        return new Volume.Topology(Map.of("topology.csi.ashlar.io/zone", name));
    }

    private static CreateVolume createIn(Volume.Topology... requisite) {
        Volume.Wanted wanted = new Volume.Wanted(List.of(requisite), List.of());
        return new CreateVolume(
                "zoned",
                Optional.empty(),
                List.of(ALONE),
                TWO,
                Optional.empty(),
                Optional.of(wanted),
                Map.of());
    }

    private static long capacityIn(CsiDriver driver, String zone) {
        GetCapacity question = new GetCapacity(List.of(), TWO, Optional.of(zone(zone)));
        return driver.call("Controller/GetCapacity", question, Capacity.class).available();
    }

    /** Each server of the test cluster is in its own zone, which has the server's name. */
    @Test
    void topologyKeepsPodsWhereServersAre(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "server-2", "--topology")) {
            assertEquals(
                    Optional.of(zone("server-2")),
                    driver.call("Node/NodeGetInfo", new Nothing(), NodeCalls.Info.class)
                            .topology());
            assertEquals(0, capacityIn(driver, "far"));
            assertTrue(capacityIn(driver, "server-1") > 0);

            assertEquals(
                    Status.RESOURCE_EXHAUSTED,
                    driver.refused("Controller/CreateVolume", createIn(zone("far"))));
            assertEquals(List.of(), volumes(driver, 0));
            assertEquals(
                    List.of(zone("server-1"), zone("server-2"), zone("server-3")),
                    made(driver, createIn(zone("far"), zone("server-3"))).topology());
        }
    }

    private static Snapshot taken(CsiDriver driver, CreateSnapshot wanted) {
        return driver.call("Controller/CreateSnapshot", wanted, Taken.class)
                .snapshot()
                .orElseThrow();
    }

    @Test
    void oneNodeHasAVolumeUnlessItIsShared(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(driver, create("one", new Volume.Range(32 * MIB, 0), TWO, ALONE));
            String method = "Controller/ControllerPublishVolume";
            Published first =
                    driver.call(method, publish("one", "node:a", ALONE, false), Published.class);
            assertEquals(
                    first,
                    driver.call(method, publish("one", "node:a", ALONE, false), Published.class));
            assertEquals(
                    ALREADY_EXISTS, driver.refused(method, publish("one", "node:a", ALONE, true)));
            assertEquals(
                    FAILED_PRECONDITION,
                    driver.refused(method, publish("one", "node:b", ALONE, false)));
            assertEquals(
                    FAILED_PRECONDITION,
                    driver.refused("Controller/DeleteVolume", new OneVolume("one")));

            unpublish(driver, "node:a");
            unpublish(driver, "node:a");
            driver.call(method, publish("one", "node:a", SHARED, false), Published.class);
            driver.call(method, publish("one", "node:b", SHARED, false), Published.class);
            unpublish(driver, "");
            driver.call("Controller/DeleteVolume", new OneVolume("one"), Done.class);
            unpublish(driver, "node:a");
        }
    }

    /** The Kubernetes cluster that published the volume may no longer exist. */
    @Test
    void aVolumeIsTakenBackByHand(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(driver, create("one", new Volume.Range(32 * MIB, 0), TWO, ALONE));
            String method = "Controller/ControllerPublishVolume";
            driver.call(method, publish("one", "node:a", SHARED, false), Published.class);
            driver.call(method, publish("one", "node:b", SHARED, false), Published.class);
            cluster.ashlarFails("volume", "unpublish", "one", "--node", "c");
            cluster.ashlar("volume", "unpublish", "one", "--node", "a");
            assertTrue(cluster.ashlarFails("volume", "delete", "one", "--yes").contains("node:b"));
            cluster.ashlar("volume", "unpublish", "one");
            cluster.ashlar("volume", "delete", "one", "--yes");
        }
    }

    private static void unpublish(CsiDriver driver, String node) {
        driver.call("Controller/ControllerUnpublishVolume", new Unpublish("one", node), Done.class);
    }

    private static void create(EmbeddedController controller, String name, long size) {
        controller.call(CREATE, create(name, new Volume.Range(size, 0), TWO, ALONE), Created.class);
    }

    private static String take(EmbeddedController controller, String volume, String name) {
        return controller
                .call(
                        "Controller/CreateSnapshot",
                        new CreateSnapshot(volume, name, Map.of()),
                        Taken.class)
                .snapshot()
                .orElseThrow()
                .id();
    }

    private static List<Snapshot> listed(EmbeddedController controller) {
        return controller
                .call(
                        "Controller/ListSnapshots",
                        new ControllerCalls.ListSnapshots(0, "", "", ""),
                        ControllerCalls.Snapshots.class)
                .entries()
                .stream()
                .flatMap(entry -> entry.snapshot().stream())
                .toList();
    }

    /** Returns the rows of all snapshots, including those that the driver does not list. */
    private static List<SnapshotRow> snapshotRows(LocalCluster cluster) {
        return ((Answer.Snapshots) cluster.metadata().ask(new Query.ListSnapshots())).snapshots();
    }

    private static VolumeRow row(LocalCluster cluster, String name) {
        return cluster.metadata()
                .ask(new Query.ShowVolume(name, true), Answer.Volume.class)
                .view()
                .volume();
    }

    /** Deletes a volume once the lease of its last client has ended. */
    private static void delete(LocalCluster cluster, EmbeddedController controller, String volume) {
        Await.until(
                "no lease", LIMIT, () -> row(cluster, volume).lease().holder(), Optional::isEmpty);
        controller.call(DELETE, new OneVolume(volume), Done.class);
        cluster.ashlar("volume", "purge", volume);
    }

    @Test
    void aGroupSnapshotIsTakenOnceAndDeletedWhole(LocalCluster cluster) {
        EmbeddedController controller = new EmbeddedController(cluster);
        List.of("data", "log", "other").forEach(name -> create(controller, name, 16 * MIB));
        CreateGroup wanted = new CreateGroup("night", List.of("log", "data"), Map.of());
        controller.killDuring(CREATE_GROUP, wanted, 1);
        Group group =
                controller.call(CREATE_GROUP, wanted, GroupResponse.class).group().orElseThrow();

        List<String> ids = List.of("data@csi-group-night", "log@csi-group-night");
        assertEquals(ids, group.snapshots().stream().map(Snapshot::id).toList());
        assertTrue(
                group.ready()
                        && group.snapshots().stream()
                                .allMatch(each -> each.group().equals(group.id())));
        assertEquals(
                1,
                snapshotRows(cluster).stream()
                        .map(row -> row.group().orElseThrow().first())
                        .distinct()
                        .count(),
                "one instant");
        assertEquals(group.snapshots(), listed(controller));
        for (List<String> others : List.of(List.of("data"), List.of("data", "log", "other"))) {
            assertEquals(
                    ALREADY_EXISTS,
                    controller.refused(CREATE_GROUP, new CreateGroup("night", others, Map.of())));
        }
        assertEquals(
                INVALID_ARGUMENT,
                controller.refused(
                        "Controller/DeleteSnapshot",
                        new ControllerCalls.DeleteSnapshot(ids.getFirst())));
        assertEquals(
                INVALID_ARGUMENT,
                controller.refused(DELETE_GROUP, new OneGroup(group.id(), ids.subList(0, 1))));

        OneGroup whole = new OneGroup(group.id(), ids);
        delete(cluster, controller, "data");
        assertEquals(
                Optional.of(group), controller.call(GET_GROUP, whole, GroupResponse.class).group());
        controller.killDuring(DELETE_GROUP, whole, 1);
        assertEquals(
                INVALID_ARGUMENT, controller.refused(GET_GROUP, whole), "a part is not the group");
        controller.call(DELETE_GROUP, whole, Done.class);
        controller.call(DELETE_GROUP, whole, Done.class);
        assertEquals(List.of(), snapshotRows(cluster));
        assertEquals(NOT_FOUND, controller.refused(GET_GROUP, whole));
    }

    private static void write(BulkClient client, long offset, int length) {
        byte[] data = new byte[length];
        new Random(offset + length).nextBytes(data);
        client.write(offset, data, 0, length);
    }

    private static List<BlockRange> ranges(
            EmbeddedController controller, String method, Record request, long capacity) {
        List<BlockRange> all = new ArrayList<>();
        List<Long> capacities = new ArrayList<>();
        controller.stream(
                method,
                request,
                BlockRanges.class,
                response -> {
                    assertTrue(response.ranges().size() <= 2, response.toString());
                    capacities.add(response.capacityBytes());
                    all.addAll(response.ranges());
                });
        assertEquals(List.of(capacity), capacities.stream().distinct().toList());
        return all;
    }

    /**
     * Copies only the given ranges into an earlier backup, and compares it with the whole export.
     */
    private static byte[] backUp(
            LocalCluster cluster, String export, byte[] earlier, List<BlockRange> ranges) {
        try (BulkClient client = cluster.attach("server-1", export)) {
            ByteBuffer content = ByteBuffer.allocate((int) client.bytes());
            while (content.hasRemaining()) {
                content.put(client.read(content.position(), (int) MIB));
            }
            byte[] backup = Arrays.copyOf(earlier, content.capacity());
            ranges.forEach(range ->
                    content.get(
                            (int) range.offset(),
                            backup,
                            (int) range.offset(),
                            (int) range.length()));
            assertArrayEquals(content.array(), backup, export);
            return backup;
        }
    }

    @Test
    void aBackupFromTheChangedBlocksIsExactAlsoAfterTheVolumeIsDeleted(LocalCluster cluster) {
        EmbeddedController controller = new EmbeddedController(cluster);
        Program.require("qemu-io", "qemu-utils");
        create(controller, "one", 16 * MIB);
        try (BulkClient client = cluster.attach("server-1", "one")) {
            LongStream.of(0, 2, 4, 6, 8).forEach(mib -> write(client, mib * MIB, 65536));
            client.flush();
        }
        String first = take(controller, "one", "first");
        controller.call(
                "Controller/ControllerExpandVolume",
                new ControllerCalls.Expand(
                        "one", Optional.of(new Volume.Range(20 * MIB, 0)), Optional.empty()),
                ControllerCalls.Expanded.class);
        try (BulkClient client = cluster.attach("server-1", "one")) {
            write(client, 512, 512);
            client.zero(2 * MIB, 65536);
            client.zero(4 * MIB + 512, 1024);
            write(client, 19 * MIB, 4096);
            client.flush();
        }
        Program.run(
                LIMIT,
                "qemu-io",
                "-f",
                "raw",
                "-d",
                "unmap",
                "-c",
                "discard 6M 64k",
                cluster.uri("server-1", "one"));
        String second = take(controller, "one", "second");
        delete(cluster, controller, "one");
        Await.until(
                "the deleted volume is trimmed",
                LIMIT,
                () -> row(cluster, "one"),
                VolumeRow::trimmed);
        assertEquals(
                List.of(first, second), listed(controller).stream().map(Snapshot::id).toList());
        assertTrue(cluster.ashlar("volume", "list", "--deleted").contains("second"));

        List<BlockRange> allocated =
                ranges(controller, ALLOCATED, new GetAllocated(first, 0, 2), 16 * MIB);
        assertEquals(
                LongStream.of(0, 2, 4, 6, 8)
                        .mapToObj(mib -> new BlockRange(mib * MIB, 65536))
                        .toList(),
                allocated);
        List<BlockRange> delta =
                ranges(controller, DELTA, new GetDelta(first, second, 0, 2), 20 * MIB);
        assertEquals(
                List.of(
                        new BlockRange(0, 4096),
                        new BlockRange(2 * MIB, 65536),
                        new BlockRange(4 * MIB, 4096),
                        new BlockRange(6 * MIB, 65536),
                        new BlockRange(19 * MIB, 4096)),
                delta);
        byte[] backup =
                backUp(cluster, second, backUp(cluster, first, new byte[0], allocated), delta);
        assertEquals(
                delta.subList(2, 5),
                ranges(
                        controller,
                        DELTA,
                        new GetDelta(first, second, 2 * MIB + 65536, 2),
                        20 * MIB),
                "resumed");
        assertEquals(
                List.of(),
                ranges(controller, DELTA, new GetDelta(first, second, 20 * MIB, 2), 20 * MIB));
        assertEquals(
                OUT_OF_RANGE,
                controller.refused(DELTA, new GetDelta(first, second, 20 * MIB + 1, 0)));
        assertEquals(
                INVALID_ARGUMENT, controller.refused(DELTA, new GetDelta(second, first, 0, 0)));

        controller.call(CREATE, copy("restored", snapshot(second)), Created.class);
        backUp(cluster, "restored", backup, List.of());
        String inherited = take(controller, "restored", "inherited");
        backUp(
                cluster,
                inherited,
                new byte[0],
                ranges(controller, ALLOCATED, new GetAllocated(inherited, 0, 2), 20 * MIB));

        Consumer<BlockRanges> deleteIt =
                _ ->
                        controller.call(
                                "Controller/DeleteSnapshot",
                                new ControllerCalls.DeleteSnapshot(first),
                                Done.class);
        assertThrows(
                CallFailure.class,
                () ->
                        controller.stream(
                                ALLOCATED,
                                new GetAllocated(first, 0, 1),
                                BlockRanges.class,
                                deleteIt));
    }

    @Test
    void aCloneSharesBlocksAndLeavesNoSnapshotHoweverItEnds(LocalCluster cluster) {
        EmbeddedController controller = new EmbeddedController(cluster);
        create(controller, "source", 16 * MIB);
        CreateVolume tooManyMirrors =
                new CreateVolume(
                        "failed",
                        Optional.empty(),
                        List.of(ALONE),
                        TWO,
                        Optional.of(volume("source")),
                        Optional.empty(),
                        Map.of("mirrors", "4"));
        assertEquals(Status.RESOURCE_EXHAUSTED, controller.refused(CREATE, tooManyMirrors));
        assertEquals(List.of(), snapshotRows(cluster));

        controller.killDuring(CREATE, copy("abandoned", volume("source")), 1);
        controller.call(DELETE, new OneVolume("abandoned"), Done.class);
        assertEquals(List.of(), snapshotRows(cluster));

        controller.killDuring(CREATE, copy("first", volume("source")), 1);
        Await.until(
                "its snapshot is taken",
                LIMIT,
                () -> snapshotRows(cluster),
                rows -> rows.stream().allMatch(SnapshotRow::taken));
        assertEquals(List.of(), listed(controller));
        try (BulkClient client = cluster.attach("server-1", "source")) {
            write(client, 0, 4096);
            client.flush();
        }
        controller.call(CREATE, copy("first", volume("source")), Created.class);
        controller.killDuring(CREATE, copy("second", volume("source")), 3);
        controller.call(CREATE, copy("second", volume("source")), Created.class);
        assertEquals(List.of(), snapshotRows(cluster));

        byte[] content = backUp(cluster, "source", new byte[0], List.of(new BlockRange(0, 4096)));
        delete(cluster, controller, "source");
        for (String clone : List.of("first", "second")) {
            backUp(cluster, clone, content, List.of());
            VolumeView view = cluster.metadata().volume(clone);
            assertTrue(view.volume().origin().isPresent() && !view.copiesOrigin(), view.toString());
        }
    }

    @Test
    void anAttributesClassChangesAnAttachedVolume(LocalCluster cluster) {
        EmbeddedController controller = new EmbeddedController(cluster);
        create(controller, "one", 16 * MIB);
        try (BulkClient client = cluster.attach("server-1", "one")) {
            write(client, 0, 4096);
            Modify wanted = new Modify("one", Map.of("mirrors", "3", "iops", "500"));
            controller.killDuring(MODIFY, wanted, 1);
            controller.call(MODIFY, wanted, Done.class);
            assertEquals(
                    new VolumePolicy(3, 1, new VolumeLimits(500, 0, Duration.ZERO)),
                    row(cluster, "one").policy());
            write(client, 4096, 4096);
            Await.until(
                    "three mirrors are in sync",
                    LIMIT,
                    () ->
                            controller
                                    .call(
                                            "Controller/ControllerGetVolume",
                                            new OneVolume("one"),
                                            ControllerCalls.Known.class)
                                    .status()
                                    .flatMap(Volume.Status::condition)
                                    .orElseThrow(),
                    condition -> !condition.abnormal());
        }
    }

    @Test
    void aDriverStartsDespiteBadInputNamesItAndRecovers(LocalCluster cluster, @TempDir Path scratch)
            throws IOException {
        Path key =
                Files.writeString(scratch.resolve("master.key"), "first " + "ab".repeat(32) + "\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        Volume.Range small = new Volume.Range(16 * MIB, 0);
        CreateVolume plain = create("plain", small, TWO, ALONE);
        CreateVolume secret = create("secret", small, Map.of("encrypted", "true"), ALONE);
        cluster.killPeers();
        try (CsiDriver driver =
                CsiDriver.start(cluster, scratch, "node-a", "--master-key", key.toString())) {
            assertTrue(
                    driver.call("Identity/Probe", new Nothing(), Ready.class)
                            .ready()
                            .orElseThrow()
                            .value());
            assertFailure(Status.UNAVAILABLE, "the metadata group", driver.failure(CREATE, plain));
            Await.until("the metadata group answers", LIMIT, () -> restores(cluster));
            Await.until("a volume is created", LIMIT, () -> creates(driver, plain));

            assertFailure(FAILED_PRECONDITION, key.toString(), driver.failure(CREATE, secret));
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("r--------"));
            // The driver now wraps a key, and only the servers of this cluster lack the master key.
            CallFailure next =
                    Await.until(
                            "all servers have reported",
                            LIMIT,
                            () -> driver.failure(CREATE, secret),
                            failure -> failure.status() != Status.UNAVAILABLE);
            assertFailure(FAILED_PRECONDITION, "no server has master key 'first'", next);
        }
    }

    /** Starts the stopped processes, and returns whether the test's own client has reconnected. */
    private static boolean restores(LocalCluster cluster) {
        try {
            cluster.restore();
            return true;
        } catch (StorageException e) {
            assertEquals(ErrorCode.UNAVAILABLE, e.code());
            return false;
        }
    }

    private static boolean creates(CsiDriver driver, CreateVolume wanted) {
        try {
            made(driver, wanted);
            return true;
        } catch (CallFailure e) {
            assertTrue(
                    e.status() == Status.UNAVAILABLE || e.status() == Status.RESOURCE_EXHAUSTED,
                    e.toString());
            return false;
        }
    }

    private static void assertFailure(Status status, String part, CallFailure failure) {
        assertTrue(
                failure.status() == status && String.valueOf(failure.getMessage()).contains(part),
                failure.status() + " " + failure);
    }
}
