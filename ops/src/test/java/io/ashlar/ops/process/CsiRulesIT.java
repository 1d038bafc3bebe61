package io.ashlar.ops.process;

import static io.grpc.Status.ABORTED;
import static io.grpc.Status.ALREADY_EXISTS;
import static io.grpc.Status.FAILED_PRECONDITION;
import static io.grpc.Status.INVALID_ARGUMENT;
import static io.grpc.Status.NOT_FOUND;
import static io.grpc.Status.OUT_OF_RANGE;
import static io.grpc.Status.UNIMPLEMENTED;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import csi.v1.Csi.BlockMetadata;
import csi.v1.Csi.CapacityRange;
import csi.v1.Csi.ControllerExpandVolumeRequest;
import csi.v1.Csi.ControllerExpandVolumeResponse;
import csi.v1.Csi.ControllerGetVolumeRequest;
import csi.v1.Csi.ControllerGetVolumeResponse;
import csi.v1.Csi.ControllerModifyVolumeRequest;
import csi.v1.Csi.ControllerPublishVolumeRequest;
import csi.v1.Csi.ControllerPublishVolumeResponse;
import csi.v1.Csi.ControllerUnpublishVolumeRequest;
import csi.v1.Csi.CreateSnapshotRequest;
import csi.v1.Csi.CreateSnapshotResponse;
import csi.v1.Csi.CreateVolumeGroupSnapshotRequest;
import csi.v1.Csi.CreateVolumeGroupSnapshotResponse;
import csi.v1.Csi.CreateVolumeRequest;
import csi.v1.Csi.CreateVolumeResponse;
import csi.v1.Csi.DeleteSnapshotRequest;
import csi.v1.Csi.DeleteVolumeGroupSnapshotRequest;
import csi.v1.Csi.DeleteVolumeRequest;
import csi.v1.Csi.GetCapacityRequest;
import csi.v1.Csi.GetCapacityResponse;
import csi.v1.Csi.GetMetadataAllocatedRequest;
import csi.v1.Csi.GetMetadataDeltaRequest;
import csi.v1.Csi.GetMetadataDeltaResponse;
import csi.v1.Csi.GetPluginCapabilitiesResponse;
import csi.v1.Csi.GetSnapshotRequest;
import csi.v1.Csi.GetSnapshotResponse;
import csi.v1.Csi.GetVolumeGroupSnapshotRequest;
import csi.v1.Csi.GetVolumeGroupSnapshotResponse;
import csi.v1.Csi.ListSnapshotsRequest;
import csi.v1.Csi.ListSnapshotsResponse;
import csi.v1.Csi.ListVolumesRequest;
import csi.v1.Csi.ListVolumesResponse;
import csi.v1.Csi.NodeGetInfoResponse;
import csi.v1.Csi.NodeGetVolumeStatsRequest;
import csi.v1.Csi.NodePublishVolumeRequest;
import csi.v1.Csi.NodeStageVolumeRequest;
import csi.v1.Csi.NodeUnstageVolumeRequest;
import csi.v1.Csi.PluginCapability;
import csi.v1.Csi.PluginCapability.Service;
import csi.v1.Csi.ProbeResponse;
import csi.v1.Csi.Snapshot;
import csi.v1.Csi.Topology;
import csi.v1.Csi.TopologyRequirement;
import csi.v1.Csi.Volume;
import csi.v1.Csi.VolumeCapability;
import csi.v1.Csi.VolumeCapability.AccessMode.Mode;
import csi.v1.Csi.VolumeContentSource;
import csi.v1.Csi.VolumeGroupSnapshot;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.grpc.Status;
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
    private static final VolumeCapability ALONE = CsiRequests.mounted(Mode.SINGLE_NODE_WRITER, "");
    private static final VolumeCapability SHARED = CsiRequests.block(Mode.MULTI_NODE_MULTI_WRITER);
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

    private static CreateVolumeRequest create(
            String name,
            CapacityRange range,
            Map<String, String> parameters,
            VolumeCapability... uses) {
        return CreateVolumeRequest.newBuilder()
                .setName(name)
                .setCapacityRange(range)
                .addAllVolumeCapabilities(List.of(uses))
                .putAllParameters(parameters)
                .build();
    }

    private static CreateVolumeRequest copy(String name, VolumeContentSource source) {
        return CreateVolumeRequest.newBuilder()
                .setName(name)
                .addAllVolumeCapabilities(List.of(ALONE))
                .putAllParameters(TWO)
                .setVolumeContentSource(source)
                .build();
    }

    private static Volume made(CsiDriver driver, CreateVolumeRequest wanted) {
        return driver.call("Controller/CreateVolume", wanted, CreateVolumeResponse.parser())
                .getVolume();
    }

    private static ControllerPublishVolumeRequest publish(
            String volume, String node, VolumeCapability use, boolean readOnly) {
        return ControllerPublishVolumeRequest.newBuilder()
                .setVolumeId(volume)
                .setNodeId(node)
                .setVolumeCapability(use)
                .setReadonly(readOnly)
                .build();
    }

    private record Wrong(Status status, String method, Message request) {}

    @Test
    void wrongRequestsGetTheCodeOfTheSpecification(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            CapacityRange small = CapacityRange.newBuilder().setRequiredBytes(32 * MIB).build();
            Volume there = made(driver, create("there", small, TWO, ALONE));
            assertEquals(there, made(driver, create("there", small, TWO, ALONE)), "one effect");
            VolumeCapability no = VolumeCapability.getDefaultInstance();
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
                                            CsiRequests.mounted(
                                                    Mode.MULTI_NODE_MULTI_WRITER, "ext4"))),
                            new Wrong(
                                    OUT_OF_RANGE,
                                    create,
                                    create(
                                            "v",
                                            CapacityRange.newBuilder()
                                                    .setRequiredBytes(9 * MIB)
                                                    .setLimitBytes(5 * MIB)
                                                    .build(),
                                            TWO,
                                            ALONE)),
                            new Wrong(
                                    ALREADY_EXISTS,
                                    create,
                                    create(
                                            "there",
                                            CapacityRange.newBuilder()
                                                    .setRequiredBytes(64 * MIB)
                                                    .build(),
                                            TWO,
                                            ALONE)),
                            new Wrong(
                                    NOT_FOUND,
                                    create,
                                    copy("v", CsiRequests.ofSnapshot("there@gone"))),
                            new Wrong(NOT_FOUND, create, copy("v", CsiRequests.ofVolume("gone"))),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    "Controller/DeleteVolume",
                                    DeleteVolumeRequest.getDefaultInstance()),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/ControllerGetVolume",
                                    ControllerGetVolumeRequest.newBuilder()
                                            .setVolumeId("gone")
                                            .build()),
                            new Wrong(NOT_FOUND, publish, publish("gone", "node:a", ALONE, false)),
                            new Wrong(NOT_FOUND, publish, publish("there", "other", ALONE, false)),
                            new Wrong(
                                    INVALID_ARGUMENT, publish, publish("there", "", ALONE, false)),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/ControllerExpandVolume",
                                    ControllerExpandVolumeRequest.newBuilder()
                                            .setVolumeId("gone")
                                            .setCapacityRange(small)
                                            .build()),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    "Controller/ControllerExpandVolume",
                                    ControllerExpandVolumeRequest.newBuilder()
                                            .setVolumeId("there")
                                            .build()),
                            new Wrong(
                                    ABORTED,
                                    "Controller/ListVolumes",
                                    ListVolumesRequest.newBuilder()
                                            .setStartingToken("nonsense")
                                            .build()),
                            new Wrong(
                                    ABORTED,
                                    "Controller/ListSnapshots",
                                    ListSnapshotsRequest.newBuilder()
                                            .setStartingToken("nonsense")
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/CreateSnapshot",
                                    CreateSnapshotRequest.newBuilder()
                                            .setSourceVolumeId("gone")
                                            .setName("s")
                                            .build()),
                            new Wrong(
                                    FAILED_PRECONDITION,
                                    stage,
                                    NodeStageVolumeRequest.newBuilder()
                                            .setVolumeId("there")
                                            .setStagingTargetPath("/nowhere")
                                            .setVolumeCapability(ALONE)
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    stage,
                                    NodeStageVolumeRequest.newBuilder()
                                            .setVolumeId("gone")
                                            .setStagingTargetPath("/nowhere")
                                            .setVolumeCapability(ALONE)
                                            .build()),
                            new Wrong(
                                    FAILED_PRECONDITION,
                                    "Node/NodePublishVolume",
                                    NodePublishVolumeRequest.newBuilder()
                                            .setVolumeId("there")
                                            .setStagingTargetPath("/nowhere")
                                            .setTargetPath("/at")
                                            .setVolumeCapability(ALONE)
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    "Node/NodeGetVolumeStats",
                                    NodeGetVolumeStatsRequest.newBuilder()
                                            .setVolumeId("there")
                                            .setVolumePath("/nowhere")
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    "Node/NodeUnstageVolume",
                                    NodeUnstageVolumeRequest.newBuilder()
                                            .setVolumeId("../" + scratch.getFileName())
                                            .setStagingTargetPath("/nowhere")
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    "Controller/GetSnapshot",
                                    GetSnapshotRequest.newBuilder()
                                            .setSnapshotId("there@gone")
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    MODIFY,
                                    ControllerModifyVolumeRequest.newBuilder()
                                            .setVolumeId("gone")
                                            .putAllModifiableParameters(TWO)
                                            .build()),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    MODIFY,
                                    ControllerModifyVolumeRequest.newBuilder()
                                            .setVolumeId("there")
                                            .putAllModifiableParameters(Map.of("encrypted", "true"))
                                            .build()),
                            new Wrong(
                                    Status.RESOURCE_EXHAUSTED,
                                    MODIFY,
                                    ControllerModifyVolumeRequest.newBuilder()
                                            .setVolumeId("there")
                                            .putAllModifiableParameters(Map.of("mirrors", "4"))
                                            .build()),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    CREATE_GROUP,
                                    CreateVolumeGroupSnapshotRequest.newBuilder()
                                            .setName("g")
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    CREATE_GROUP,
                                    CreateVolumeGroupSnapshotRequest.newBuilder()
                                            .setName("g")
                                            .addAllSourceVolumeIds(List.of("there", "gone"))
                                            .build()),
                            new Wrong(
                                    NOT_FOUND,
                                    GET_GROUP,
                                    GetVolumeGroupSnapshotRequest.newBuilder()
                                            .setGroupSnapshotId("gone")
                                            .build()),
                            new Wrong(
                                    INVALID_ARGUMENT,
                                    ALLOCATED,
                                    GetMetadataAllocatedRequest.getDefaultInstance()),
                            new Wrong(
                                    NOT_FOUND,
                                    DELTA,
                                    GetMetadataDeltaRequest.newBuilder()
                                            .setBaseSnapshotId("there@a")
                                            .setTargetSnapshotId("there@b")
                                            .build()),
                            new Wrong(
                                    UNIMPLEMENTED,
                                    "Controller/Unknown",
                                    DeleteVolumeRequest.newBuilder().setVolumeId("x").build()));
            List<String> other = new ArrayList<>();
            for (Wrong wrong : all) {
                Status status = driver.refused(wrong.method(), wrong.request());
                if (!status.equals(wrong.status())) {
                    other.add(status + " to " + wrong);
                }
            }
            assertEquals(List.of(), other);
            assertEquals(List.of("there"), volumes(driver, 0), "nothing was made");
        }
    }

    /** Lists all volumes, in pages of at most {@code most} entries. */
    private static List<String> volumes(CsiDriver driver, int most) {
        List<String> names = new ArrayList<>();
        String next = "";
        do {
            ListVolumesResponse page =
                    driver.call(
                            "Controller/ListVolumes",
                            ListVolumesRequest.newBuilder()
                                    .setMaxEntries(most)
                                    .setStartingToken(next)
                                    .build(),
                            ListVolumesResponse.parser());
            assertTrue(most == 0 || page.getEntriesCount() <= most);
            page.getEntriesList().forEach(entry -> names.add(entry.getVolume().getVolumeId()));
            next = page.getNextToken();
        } while (!next.isEmpty());
        return names;
    }

    @Test
    void whatIsThereIsListedCopiedAndGoes(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            CapacityRange small = CapacityRange.newBuilder().setRequiredBytes(32 * MIB).build();
            made(driver, create("one", small, TWO, ALONE));
            CreateSnapshotRequest wanted =
                    CreateSnapshotRequest.newBuilder()
                            .setSourceVolumeId("one")
                            .setName("monday")
                            .build();
            Snapshot taken = taken(driver, wanted);
            assertEquals(taken, taken(driver, wanted), "one effect");
            assertEquals(
                    32 * MIB,
                    made(driver, copy("two", CsiRequests.ofSnapshot(taken.getSnapshotId())))
                            .getCapacityBytes());
            made(driver, copy("three", CsiRequests.ofVolume("one")));
            assertEquals(List.of("one", "three", "two"), volumes(driver, 2));
            assertEquals(
                    ALREADY_EXISTS,
                    driver.refused(
                            "Controller/CreateSnapshot",
                            CreateSnapshotRequest.newBuilder()
                                    .setSourceVolumeId("two")
                                    .setName("monday")
                                    .build()));

            driver.call(
                    "Controller/DeleteVolume",
                    DeleteVolumeRequest.newBuilder().setVolumeId("one").build(),
                    Empty.parser());
            assertEquals(
                    taken,
                    driver.call(
                                    "Controller/GetSnapshot",
                                    GetSnapshotRequest.newBuilder()
                                            .setSnapshotId(taken.getSnapshotId())
                                            .build(),
                                    GetSnapshotResponse.parser())
                            .getSnapshot(),
                    "it outlives its volume");
            for (int i = 0; i < 2; i++) {
                driver.call(
                        "Controller/DeleteSnapshot",
                        DeleteSnapshotRequest.newBuilder()
                                .setSnapshotId(taken.getSnapshotId())
                                .build(),
                        Empty.parser());
                driver.call(
                        "Controller/DeleteVolume",
                        DeleteVolumeRequest.newBuilder().setVolumeId("one").build(),
                        Empty.parser());
            }
            assertEquals(List.of("three", "two"), volumes(driver, 0));
        }
    }

    /** Interrupted calls leave temporary snapshots behind that no caller knows about. */
    @Test
    @Tag("full")
    void whatCopyingLeftBehindKeepsNoVolume(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(
                    driver,
                    create(
                            "one",
                            CapacityRange.newBuilder().setRequiredBytes(32 * MIB).build(),
                            TWO,
                            ALONE));
            made(driver, copy("three", CsiRequests.ofVolume("one")));
            String digest = Program.run(LIMIT, "sh", "-c", "printf three | sha256sum | head -c 40");
            cluster.ashlar("snapshot", "create", "one@csi-source-" + digest);
            made(driver, copy("three", CsiRequests.ofVolume("one")));
            cluster.ashlarFails("snapshot", "delete", "one@csi-source-" + digest);

            cluster.ashlar("snapshot", "create", "one@csi-source-other");
            driver.call(
                    "Controller/DeleteVolume",
                    DeleteVolumeRequest.newBuilder().setVolumeId("one").build(),
                    Empty.parser());
            assertEquals(List.of("three"), volumes(driver, 0));
        }
    }

    /** With topology enabled, nothing is provisioned until the nodes have reported their zones. */
    @Test
    void thereIsNoTopologyUnasked(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            List<Service.Type> services =
                    driver
                            .call(
                                    "Identity/GetPluginCapabilities",
                                    Empty.getDefaultInstance(),
                                    GetPluginCapabilitiesResponse.parser())
                            .getCapabilitiesList()
                            .stream()
                            .filter(PluginCapability::hasService)
                            .map(capability -> capability.getService().getType())
                            .toList();
            assertEquals(
                    List.of(
                            Service.Type.CONTROLLER_SERVICE,
                            Service.Type.GROUP_CONTROLLER_SERVICE,
                            Service.Type.SNAPSHOT_METADATA_SERVICE),
                    services);
            assertFalse(
                    driver.call(
                                    "Node/NodeGetInfo",
                                    Empty.getDefaultInstance(),
                                    NodeGetInfoResponse.parser())
                            .hasAccessibleTopology());
        }
    }

    private static Topology zone(String name) {
        return Topology.newBuilder()
                .putAllSegments(Map.of("topology.csi.ashlar.io/zone", name))
                .build();
    }

    private static CreateVolumeRequest createIn(Topology... requisite) {
        TopologyRequirement wanted =
                TopologyRequirement.newBuilder().addAllRequisite(List.of(requisite)).build();
        return CreateVolumeRequest.newBuilder()
                .setName("zoned")
                .addAllVolumeCapabilities(List.of(ALONE))
                .putAllParameters(TWO)
                .setAccessibilityRequirements(wanted)
                .build();
    }

    private static long capacityIn(CsiDriver driver, String zone) {
        GetCapacityRequest question =
                GetCapacityRequest.newBuilder()
                        .putAllParameters(TWO)
                        .setAccessibleTopology(zone(zone))
                        .build();
        return driver.call("Controller/GetCapacity", question, GetCapacityResponse.parser())
                .getAvailableCapacity();
    }

    /** Each server of the test cluster is in its own zone, which has the server's name. */
    @Test
    @Tag("full")
    void topologyKeepsPodsWhereServersAre(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "server-2", "--topology")) {
            assertEquals(
                    zone("server-2"),
                    driver.call(
                                    "Node/NodeGetInfo",
                                    Empty.getDefaultInstance(),
                                    NodeGetInfoResponse.parser())
                            .getAccessibleTopology());
            assertEquals(0, capacityIn(driver, "far"));
            assertTrue(capacityIn(driver, "server-1") > 0);

            assertEquals(
                    Status.RESOURCE_EXHAUSTED,
                    driver.refused("Controller/CreateVolume", createIn(zone("far"))));
            assertEquals(List.of(), volumes(driver, 0));
            assertEquals(
                    List.of(zone("server-1"), zone("server-2"), zone("server-3")),
                    made(driver, createIn(zone("far"), zone("server-3")))
                            .getAccessibleTopologyList());
        }
    }

    private static Snapshot taken(CsiDriver driver, CreateSnapshotRequest wanted) {
        return driver.call("Controller/CreateSnapshot", wanted, CreateSnapshotResponse.parser())
                .getSnapshot();
    }

    @Test
    void oneNodeHasAVolumeUnlessItIsShared(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(
                    driver,
                    create(
                            "one",
                            CapacityRange.newBuilder().setRequiredBytes(32 * MIB).build(),
                            TWO,
                            ALONE));
            String method = "Controller/ControllerPublishVolume";
            ControllerPublishVolumeResponse first =
                    driver.call(
                            method,
                            publish("one", "node:a", ALONE, false),
                            ControllerPublishVolumeResponse.parser());
            assertEquals(
                    first,
                    driver.call(
                            method,
                            publish("one", "node:a", ALONE, false),
                            ControllerPublishVolumeResponse.parser()));
            assertEquals(
                    ALREADY_EXISTS, driver.refused(method, publish("one", "node:a", ALONE, true)));
            assertEquals(
                    FAILED_PRECONDITION,
                    driver.refused(method, publish("one", "node:b", ALONE, false)));
            assertEquals(
                    FAILED_PRECONDITION,
                    driver.refused(
                            "Controller/DeleteVolume",
                            DeleteVolumeRequest.newBuilder().setVolumeId("one").build()));

            unpublish(driver, "node:a");
            unpublish(driver, "node:a");
            driver.call(
                    method,
                    publish("one", "node:a", SHARED, false),
                    ControllerPublishVolumeResponse.parser());
            driver.call(
                    method,
                    publish("one", "node:b", SHARED, false),
                    ControllerPublishVolumeResponse.parser());
            unpublish(driver, "");
            driver.call(
                    "Controller/DeleteVolume",
                    DeleteVolumeRequest.newBuilder().setVolumeId("one").build(),
                    Empty.parser());
            unpublish(driver, "node:a");
        }
    }

    /** The Kubernetes cluster that published the volume may no longer exist. */
    @Test
    void aVolumeIsTakenBackByHand(LocalCluster cluster, @TempDir Path scratch) {
        try (CsiDriver driver = CsiDriver.start(cluster, scratch, "node-a")) {
            made(
                    driver,
                    create(
                            "one",
                            CapacityRange.newBuilder().setRequiredBytes(32 * MIB).build(),
                            TWO,
                            ALONE));
            String method = "Controller/ControllerPublishVolume";
            driver.call(
                    method,
                    publish("one", "node:a", SHARED, false),
                    ControllerPublishVolumeResponse.parser());
            driver.call(
                    method,
                    publish("one", "node:b", SHARED, false),
                    ControllerPublishVolumeResponse.parser());
            cluster.ashlarFails("volume", "unpublish", "one", "--node", "c");
            cluster.ashlar("volume", "unpublish", "one", "--node", "a");
            assertTrue(cluster.ashlarFails("volume", "delete", "one", "--yes").contains("node:b"));
            cluster.ashlar("volume", "unpublish", "one");
            cluster.ashlar("volume", "delete", "one", "--yes");
        }
    }

    private static void unpublish(CsiDriver driver, String node) {
        driver.call(
                "Controller/ControllerUnpublishVolume",
                ControllerUnpublishVolumeRequest.newBuilder()
                        .setVolumeId("one")
                        .setNodeId(node)
                        .build(),
                Empty.parser());
    }

    private static void create(EmbeddedController controller, String name, long size) {
        controller.call(
                CREATE,
                create(name, CapacityRange.newBuilder().setRequiredBytes(size).build(), TWO, ALONE),
                CreateVolumeResponse.parser());
    }

    private static String take(EmbeddedController controller, String volume, String name) {
        return controller
                .call(
                        "Controller/CreateSnapshot",
                        CreateSnapshotRequest.newBuilder()
                                .setSourceVolumeId(volume)
                                .setName(name)
                                .build(),
                        CreateSnapshotResponse.parser())
                .getSnapshot()
                .getSnapshotId();
    }

    private static List<Snapshot> listed(EmbeddedController controller) {
        return controller
                .call(
                        "Controller/ListSnapshots",
                        ListSnapshotsRequest.getDefaultInstance(),
                        ListSnapshotsResponse.parser())
                .getEntriesList()
                .stream()
                .map(ListSnapshotsResponse.Entry::getSnapshot)
                .toList();
    }

    /** Returns the rows of all snapshots, including those that the driver does not list. */
    private static List<SnapshotRow> snapshotRows(LocalCluster cluster) {
        return ((Answer.Snapshots)
                        cluster.metadata().ask(new Query.ListSnapshots("", Optional.empty(), 0)))
                .snapshots();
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
        controller.call(
                DELETE,
                DeleteVolumeRequest.newBuilder().setVolumeId(volume).build(),
                Empty.parser());
        cluster.ashlar("volume", "purge", volume);
    }

    @Test
    void aGroupSnapshotIsTakenOnceAndDeletedWhole(LocalCluster cluster) {
        EmbeddedController controller = new EmbeddedController(cluster);
        List.of("data", "log", "other").forEach(name -> create(controller, name, 16 * MIB));
        CreateVolumeGroupSnapshotRequest wanted =
                CreateVolumeGroupSnapshotRequest.newBuilder()
                        .setName("night")
                        .addAllSourceVolumeIds(List.of("log", "data"))
                        .build();
        controller.killDuring(CREATE_GROUP, wanted, 1);
        VolumeGroupSnapshot group =
                controller
                        .call(CREATE_GROUP, wanted, CreateVolumeGroupSnapshotResponse.parser())
                        .getGroupSnapshot();

        List<String> ids = List.of("data@csi-group-night", "log@csi-group-night");
        assertEquals(ids, group.getSnapshotsList().stream().map(Snapshot::getSnapshotId).toList());
        assertTrue(
                group.getReadyToUse()
                        && group.getSnapshotsList().stream()
                                .allMatch(each ->
                                        each.getGroupSnapshotId()
                                                .equals(group.getGroupSnapshotId())));
        assertEquals(
                1,
                snapshotRows(cluster).stream()
                        .map(row -> row.group().orElseThrow().first())
                        .distinct()
                        .count(),
                "one instant");
        assertEquals(group.getSnapshotsList(), listed(controller));
        for (List<String> others : List.of(List.of("data"), List.of("data", "log", "other"))) {
            assertEquals(
                    ALREADY_EXISTS,
                    controller.refused(
                            CREATE_GROUP,
                            CreateVolumeGroupSnapshotRequest.newBuilder()
                                    .setName("night")
                                    .addAllSourceVolumeIds(others)
                                    .build()));
        }
        assertEquals(
                INVALID_ARGUMENT,
                controller.refused(
                        "Controller/DeleteSnapshot",
                        DeleteSnapshotRequest.newBuilder().setSnapshotId(ids.getFirst()).build()));
        assertEquals(
                INVALID_ARGUMENT,
                controller.refused(
                        DELETE_GROUP,
                        DeleteVolumeGroupSnapshotRequest.newBuilder()
                                .setGroupSnapshotId(group.getGroupSnapshotId())
                                .addAllSnapshotIds(ids.subList(0, 1))
                                .build()));

        // Requests to get and to delete a group have the same fields.
        Message whole =
                GetVolumeGroupSnapshotRequest.newBuilder()
                        .setGroupSnapshotId(group.getGroupSnapshotId())
                        .addAllSnapshotIds(ids)
                        .build();
        delete(cluster, controller, "data");
        assertEquals(
                group,
                controller
                        .call(GET_GROUP, whole, GetVolumeGroupSnapshotResponse.parser())
                        .getGroupSnapshot());
        controller.killDuring(DELETE_GROUP, whole, 1);
        assertEquals(
                INVALID_ARGUMENT, controller.refused(GET_GROUP, whole), "a part is not the group");
        controller.call(DELETE_GROUP, whole, Empty.parser());
        controller.call(DELETE_GROUP, whole, Empty.parser());
        assertEquals(List.of(), snapshotRows(cluster));
        assertEquals(NOT_FOUND, controller.refused(GET_GROUP, whole));
    }

    private static BlockMetadata range(long offset, long length) {
        return BlockMetadata.newBuilder().setByteOffset(offset).setSizeBytes(length).build();
    }

    private static void write(BulkClient client, long offset, int length) {
        byte[] data = new byte[length];
        new Random(offset + length).nextBytes(data);
        client.write(offset, data, 0, length);
    }

    private static List<BlockMetadata> ranges(
            EmbeddedController controller, String method, Message request, long capacity) {
        List<BlockMetadata> all = new ArrayList<>();
        List<Long> capacities = new ArrayList<>();
        controller.stream(
                method,
                request,
                GetMetadataDeltaResponse.parser(),
                response -> {
                    assertTrue(response.getBlockMetadataList().size() <= 2, response.toString());
                    capacities.add(response.getVolumeCapacityBytes());
                    all.addAll(response.getBlockMetadataList());
                });
        assertEquals(List.of(capacity), capacities.stream().distinct().toList());
        return all;
    }

    /**
     * Copies only the given ranges into an earlier backup, and compares it with the whole export.
     */
    private static byte[] backUp(
            LocalCluster cluster, String export, byte[] earlier, List<BlockMetadata> ranges) {
        try (BulkClient client = cluster.attach("server-1", export)) {
            ByteBuffer content = ByteBuffer.allocate((int) client.bytes());
            while (content.hasRemaining()) {
                content.put(client.read(content.position(), (int) MIB));
            }
            byte[] backup = Arrays.copyOf(earlier, content.capacity());
            ranges.forEach(range ->
                    content.get(
                            (int) range.getByteOffset(),
                            backup,
                            (int) range.getByteOffset(),
                            (int) range.getSizeBytes()));
            assertArrayEquals(content.array(), backup, export);
            return backup;
        }
    }

    @Test
    @Tag("full")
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
                ControllerExpandVolumeRequest.newBuilder()
                        .setVolumeId("one")
                        .setCapacityRange(
                                CapacityRange.newBuilder().setRequiredBytes(20 * MIB).build())
                        .build(),
                ControllerExpandVolumeResponse.parser());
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
                List.of(first, second),
                listed(controller).stream().map(Snapshot::getSnapshotId).toList());
        assertTrue(cluster.ashlar("volume", "list", "--deleted").contains("second"));

        List<BlockMetadata> allocated =
                ranges(
                        controller,
                        ALLOCATED,
                        GetMetadataAllocatedRequest.newBuilder()
                                .setSnapshotId(first)
                                .setMaxResults(2)
                                .build(),
                        16 * MIB);
        assertEquals(
                LongStream.of(0, 2, 4, 6, 8).mapToObj(mib -> range(mib * MIB, 65536)).toList(),
                allocated);
        List<BlockMetadata> delta =
                ranges(
                        controller,
                        DELTA,
                        GetMetadataDeltaRequest.newBuilder()
                                .setBaseSnapshotId(first)
                                .setTargetSnapshotId(second)
                                .setMaxResults(2)
                                .build(),
                        20 * MIB);
        assertEquals(
                List.of(
                        range(0, 4096),
                        range(2 * MIB, 65536),
                        range(4 * MIB, 4096),
                        range(6 * MIB, 65536),
                        range(19 * MIB, 4096)),
                delta);
        byte[] backup =
                backUp(cluster, second, backUp(cluster, first, new byte[0], allocated), delta);
        assertEquals(
                delta.subList(2, 5),
                ranges(
                        controller,
                        DELTA,
                        GetMetadataDeltaRequest.newBuilder()
                                .setBaseSnapshotId(first)
                                .setTargetSnapshotId(second)
                                .setStartingOffset(2 * MIB + 65536)
                                .setMaxResults(2)
                                .build(),
                        20 * MIB),
                "resumed");
        assertEquals(
                List.of(),
                ranges(
                        controller,
                        DELTA,
                        GetMetadataDeltaRequest.newBuilder()
                                .setBaseSnapshotId(first)
                                .setTargetSnapshotId(second)
                                .setStartingOffset(20 * MIB)
                                .setMaxResults(2)
                                .build(),
                        20 * MIB));
        assertEquals(
                OUT_OF_RANGE,
                controller.refused(
                        DELTA,
                        GetMetadataDeltaRequest.newBuilder()
                                .setBaseSnapshotId(first)
                                .setTargetSnapshotId(second)
                                .setStartingOffset(20 * MIB + 1)
                                .build()));
        assertEquals(
                INVALID_ARGUMENT,
                controller.refused(
                        DELTA,
                        GetMetadataDeltaRequest.newBuilder()
                                .setBaseSnapshotId(second)
                                .setTargetSnapshotId(first)
                                .build()));

        controller.call(
                CREATE,
                copy("restored", CsiRequests.ofSnapshot(second)),
                CreateVolumeResponse.parser());
        backUp(cluster, "restored", backup, List.of());
        String inherited = take(controller, "restored", "inherited");
        backUp(
                cluster,
                inherited,
                new byte[0],
                ranges(
                        controller,
                        ALLOCATED,
                        GetMetadataAllocatedRequest.newBuilder()
                                .setSnapshotId(inherited)
                                .setMaxResults(2)
                                .build(),
                        20 * MIB));

        Consumer<GetMetadataDeltaResponse> deleteIt =
                _ ->
                        controller.call(
                                "Controller/DeleteSnapshot",
                                DeleteSnapshotRequest.newBuilder().setSnapshotId(first).build(),
                                Empty.parser());
        assertThrows(
                CallFailure.class,
                () ->
                        controller.stream(
                                ALLOCATED,
                                GetMetadataAllocatedRequest.newBuilder()
                                        .setSnapshotId(first)
                                        .setMaxResults(1)
                                        .build(),
                                GetMetadataDeltaResponse.parser(),
                                deleteIt));
    }

    @Test
    @Tag("full")
    void aCloneSharesBlocksAndLeavesNoSnapshotHoweverItEnds(LocalCluster cluster) {
        EmbeddedController controller = new EmbeddedController(cluster);
        create(controller, "source", 16 * MIB);
        CreateVolumeRequest tooManyMirrors =
                CreateVolumeRequest.newBuilder()
                        .setName("failed")
                        .addAllVolumeCapabilities(List.of(ALONE))
                        .putAllParameters(TWO)
                        .setVolumeContentSource(CsiRequests.ofVolume("source"))
                        .putAllModifiableParameters(Map.of("mirrors", "4"))
                        .build();
        assertEquals(Status.RESOURCE_EXHAUSTED, controller.refused(CREATE, tooManyMirrors));
        assertEquals(List.of(), snapshotRows(cluster));

        controller.killDuring(CREATE, copy("abandoned", CsiRequests.ofVolume("source")), 1);
        controller.call(
                DELETE,
                DeleteVolumeRequest.newBuilder().setVolumeId("abandoned").build(),
                Empty.parser());
        assertEquals(List.of(), snapshotRows(cluster));

        controller.killDuring(CREATE, copy("first", CsiRequests.ofVolume("source")), 1);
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
        controller.call(
                CREATE,
                copy("first", CsiRequests.ofVolume("source")),
                CreateVolumeResponse.parser());
        controller.killDuring(CREATE, copy("second", CsiRequests.ofVolume("source")), 3);
        controller.call(
                CREATE,
                copy("second", CsiRequests.ofVolume("source")),
                CreateVolumeResponse.parser());
        assertEquals(List.of(), snapshotRows(cluster));

        byte[] content = backUp(cluster, "source", new byte[0], List.of(range(0, 4096)));
        delete(cluster, controller, "source");
        for (String clone : List.of("first", "second")) {
            backUp(cluster, clone, content, List.of());
            VolumeView view = cluster.metadata().volume(clone);
            assertTrue(view.volume().origin().isPresent() && !view.copiesOrigin(), view.toString());
        }
    }

    @Test
    @Tag("full")
    void anAttributesClassChangesAnAttachedVolume(LocalCluster cluster) {
        EmbeddedController controller = new EmbeddedController(cluster);
        create(controller, "one", 16 * MIB);
        try (BulkClient client = cluster.attach("server-1", "one")) {
            write(client, 0, 4096);
            ControllerModifyVolumeRequest wanted =
                    ControllerModifyVolumeRequest.newBuilder()
                            .setVolumeId("one")
                            .putAllModifiableParameters(Map.of("mirrors", "3", "iops", "500"))
                            .build();
            controller.killDuring(MODIFY, wanted, 1);
            controller.call(MODIFY, wanted, Empty.parser());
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
                                            ControllerGetVolumeRequest.newBuilder()
                                                    .setVolumeId("one")
                                                    .build(),
                                            ControllerGetVolumeResponse.parser())
                                    .getStatus()
                                    .getVolumeCondition(),
                    condition ->
                            condition.getMessage().equals("all mirrors are in sync")
                                    && !condition.getAbnormal());
        }
    }

    @Test
    @Tag("full")
    void aDriverStartsDespiteBadInputNamesItAndRecovers(LocalCluster cluster, @TempDir Path scratch)
            throws IOException {
        Path key =
                Files.writeString(scratch.resolve("master.key"), "first " + "ab".repeat(32) + "\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        CapacityRange small = CapacityRange.newBuilder().setRequiredBytes(16 * MIB).build();
        CreateVolumeRequest plain = create("plain", small, TWO, ALONE);
        CreateVolumeRequest secret = create("secret", small, Map.of("encrypted", "true"), ALONE);
        cluster.killPeers();
        try (CsiDriver driver =
                CsiDriver.start(cluster, scratch, "node-a", "--master-key", key.toString())) {
            assertTrue(
                    driver.call(
                                    "Identity/Probe",
                                    Empty.getDefaultInstance(),
                                    ProbeResponse.parser())
                            .getReady()
                            .getValue());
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
                            failure -> !failure.status().equals(Status.UNAVAILABLE));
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

    private static boolean creates(CsiDriver driver, CreateVolumeRequest wanted) {
        try {
            made(driver, wanted);
            return true;
        } catch (CallFailure e) {
            assertTrue(
                    e.status().equals(Status.UNAVAILABLE)
                            || e.status().equals(Status.RESOURCE_EXHAUSTED),
                    e.toString());
            return false;
        }
    }

    private static void assertFailure(Status status, String part, CallFailure failure) {
        assertTrue(
                failure.status().equals(status)
                        && String.valueOf(failure.getMessage()).contains(part),
                failure.status() + " " + failure);
    }
}
