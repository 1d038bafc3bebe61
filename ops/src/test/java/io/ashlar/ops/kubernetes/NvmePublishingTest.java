package io.ashlar.ops.kubernetes;

import static io.ashlar.ops.kubernetes.CsiRequests.BLOCK;
import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import csi.v1.Csi.ControllerPublishVolumeRequest;
import csi.v1.Csi.ControllerPublishVolumeResponse;
import csi.v1.Csi.ControllerServiceCapability;
import csi.v1.Csi.ControllerUnpublishVolumeRequest;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Holder;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.node.NvmeNotes;
import io.ashlar.ops.kubernetes.publish.NvmePublications;
import io.ashlar.ops.kubernetes.publish.NvmeTarget;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.ServiceCapabilities;
import io.ashlar.ops.kubernetes.service.Sharing;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.volume.VolumePublication;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** Publishes volumes to nodes that attach with NVMe, with an in-memory metadata group. */
class NvmePublishingTest {

    private static final String NODE = Publishing.nvmeNodeId("worker-1");
    private static final String NQN =
            "nqn.2026-12.io.ashlar:00000000-0000-0001-0000-000000000002:1";

    private final ClusterCalls cluster =
            new ClusterCalls(MemoryCluster.withTwoVolumes(), Optional::empty);
    private final NvmePublications publications = new NvmePublications(cluster, NODE);
    private final MemoryApi api = new MemoryApi();
    private final Methods methods = new Methods();

    NvmePublishingTest() {
        new Publishing(cluster, new OperationLocks(), Sharing.NONE, Optional.of(api))
                .addTo(methods);
    }

    private void listen(int port) {
        cluster.submit(
                new Command.AdvertiseNvme(
                        new Holder(new ServerId("server-1"), 1),
                        Optional.of(new HostPort("127.0.0.1", port))),
                Answer.Done.class);
    }

    private Map<String, String> publish(String volume, String node) {

        byte[] request =
                ControllerPublishVolumeRequest.newBuilder()
                        .setVolumeId(volume)
                        .setNodeId(node)
                        .setVolumeCapability(BLOCK)
                        .build()
                        .toByteArray();
        byte[] response =
                CsiRequests.call(methods, "csi.v1.Controller/ControllerPublishVolume", request);
        return CsiRequests.parse(ControllerPublishVolumeResponse.parser(), response)
                .getPublishContextMap();
    }

    private void unpublish(String node) {
        CsiRequests.call(
                methods,
                "csi.v1.Controller/ControllerUnpublishVolume",
                ControllerUnpublishVolumeRequest.newBuilder()
                        .setVolumeId("data")
                        .setNodeId(node)
                        .build()
                        .toByteArray());
    }

    private Status refusal(String volume, String node) {
        return assertThrows(CallFailure.class, () -> publish(volume, node)).status();
    }

    @Test
    void passesTheSubsystemItsUuidAndItsAddresses() {
        listen(4420);
        Map<String, String> expected =
                Map.of(
                        "export",
                        "data:1",
                        "subsystem",
                        NQN,
                        "uuid",
                        SubsystemNqn.parse(NQN).orElseThrow().namespaceUuid().toString(),
                        "addresses",
                        "127.0.0.1:4420");
        assertEquals(expected, publish("data", NODE));
        assertEquals(expected, publish("data", NODE));
        assertEquals(
                Status.FAILED_PRECONDITION, refusal("data", Publishing.nvmeNodeId("worker-2")));
        assertEquals(Status.NOT_FOUND, refusal("missing", NODE));
        assertEquals(Status.NOT_FOUND, refusal("log", "nqn.2014-08.org.example:other"));
    }

    @Test
    void unpublishingFencesANodeThatHasChangedItsProtocol() {
        listen(4420);
        publish("data", NODE);

        unpublish(Driver.nodeId("worker-1"));

        assertEquals(List.of(), cluster.volume("data").volume().publications().rows());
    }

    @Test
    void aRepeatedCallDoesNotUndoTheFenceOfALostNode() {
        listen(4420);
        publish("data", NODE);
        ObjectNode node = Kind.NODE.named("", "worker-1").newObject();
        LostNode.mark(node);
        node = api.create(Kind.NODE, node);
        new VolumePublication(cluster, "data").fence(NODE);

        assertEquals(Status.UNAVAILABLE, refusal("data", NODE));
        assertEquals(Status.UNAVAILABLE, refusal("data+server", Driver.nodeId("worker-1")));
        assertEquals(List.of(), cluster.volume("data").volume().publications().rows());

        LostNode.unmark(node);
        api.update(Kind.NODE, node);
        assertEquals("data:3", publish("data", NODE).get("export"));
    }

    @Test
    void theAttacherIsNotAskedToRestorePublications() {

        assertFalse(
                ServiceCapabilities.ofController().getCapabilitiesList().stream()
                        .anyMatch(each ->
                                each.getRpc().getType()
                                        == ControllerServiceCapability.RPC
                                                .Type
                                                .LIST_VOLUMES_PUBLISHED_NODES));
    }

    @Test
    void thePluginDoesNotStartWhileVolumesAreAttachedAnotherWay(@TempDir Path notes)
            throws IOException {
        listen(4420);
        new NvmeNotes(notes).write("data", NvmeTarget.of(publish("data", NODE)));
        Files.writeString(Files.createDirectory(notes.resolve("log")).resolve("export"), "log:1");

        Map.of(
                        Driver.Way.NVME,
                        "[log]",
                        Driver.Way.FUSE,
                        "[data]",
                        Driver.Way.KERNEL,
                        "[log, data]")
                .forEach((way, volumes) -> {
                    var options =
                            new Driver.NodeOptions(
                                    "worker-1", Optional.empty(), way, 0, notes, Optional.empty());
                    assertFails(volumes, () -> Driver.checkNothingIsAttachedAnotherWay(options));
                });
    }

    @Test
    void publishesNothingWhileNoServerListens() {
        assertEquals(Status.ABORTED, refusal("data", NODE));
        listen(4420);
        assertEquals("data:1", publish("data", Publishing.nvmeNodeId("worker-2")).get("export"));
    }

    @Test
    void theNodeLearnsNewAddressesUntilItsPublicationEnds() {
        listen(4420);
        NvmeTarget target = NvmeTarget.of(publish("data", NODE));
        listen(4421);
        assertEquals(
                Optional.of(List.of(new HostPort("127.0.0.1", 4421))),
                publications.addresses("data", target));
        assertEquals(Optional.empty(), publications.addresses("deleted", target));

        NvmeTarget log = NvmeTarget.of(publish("log", NODE));
        NvmeTarget ofAnotherId =
                new NvmeTarget(target.export(), log.subsystem(), log.uuid(), log.addresses());
        assertEquals(Optional.empty(), publications.addresses("data", ofAnotherId));

        unpublish(NODE);
        assertEquals(Optional.empty(), publications.addresses("data", target));
        NvmeTarget next = NvmeTarget.of(publish("data", NODE));
        assertEquals(NODE + ":1", target.hostNqn(NODE));
        assertEquals(NODE + ":3", next.hostNqn(NODE));
        assertEquals(Optional.empty(), publications.addresses("data", target));
    }
}
