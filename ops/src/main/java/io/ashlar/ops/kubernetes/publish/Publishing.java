package io.ashlar.ops.kubernetes.publish;

import csi.v1.Csi.ControllerPublishVolumeRequest;
import csi.v1.Csi.ControllerPublishVolumeResponse;
import csi.v1.Csi.ControllerUnpublishVolumeRequest;
import csi.v1.Csi.VolumeCapability;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.kubernetes.service.Sharing;
import io.ashlar.ops.volume.VolumePublication;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Implements the CSI Controller calls that grant and revoke a node's access to a volume. A publish
 * call gives the node an NBD export name to connect to, and returns only once a storage server
 * accepts that name. By then, any node whose access was revoked is fenced and can no longer write.
 *
 * <p>A node that attaches with NVMe gets an {@link NvmeTarget}, and connects as a {@link NodeNqn}.
 * The server that admits it fences the earlier nodes first.
 */
public record Publishing(
        ClusterCalls cluster, OperationLocks locks, Sharing sharing, Optional<Api> kubernetes) {

    /** Prefix of this driver's node ids, which distinguishes them from other drivers' ids. */
    public static final String NODE = NodeNqn.NBD_PREFIX;

    /** Key in the publish context for the NBD export name that the node must use. */
    public static final String EXPORT = "export";

    /** The id of a node that attaches with NVMe. */
    public static String nvmeNodeId(String name) {
        return NodeNqn.nodeId(name)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                "with --attach nvme, --node must have 1 to 177 letters, digits, '.', '_' or '-'"));
    }

    /** The export name in the publish context of a node that attaches with NBD. */
    public static String nbdExport(Map<String, String> context) {
        if (NvmeTarget.isIn(context)) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "the volume was published for NVMe, but this node attaches with NBD: publish it again");
        }
        return context.getOrDefault(EXPORT, "");
    }

    public void addTo(Methods methods) {
        methods.add(ControllerPublishVolumeRequest.parser(), call -> response(publish(call)));
        methods.addAction(ControllerUnpublishVolumeRequest.parser(), this::unpublish);
    }

    /** Returns the publish context. */
    private Map<String, String> publish(ControllerPublishVolumeRequest wanted) {
        String volume = Names.volumeOf(Requests.required(wanted.getVolumeId(), "volume_id"));
        String node = Requests.required(wanted.getNodeId(), "node_id");
        VolumeCapability use = Requests.required(wanted.getVolumeCapability());
        boolean readOnly = wanted.getReadonly() || Requests.readOnly(use);
        String name =
                nodeName(node)
                        .orElseThrow(() ->
                                new CallFailure(
                                        Status.NOT_FOUND,
                                        "'" + node + "' is not a node id of this driver"));
        sharing.check(use);
        if (Sharing.isNeeded(use)) {
            try (var _ = locks.lock(volume + "/" + name)) {
                return sharing.publish(volume, name, node, use.getMount(), readOnly);
            }
        }
        Supplier<Map<String, String>> direct =
                () -> publishDirectly(volume, node, name, use, readOnly);
        try (var _ = locks.lock(volume)) {
            return Names.isOfNfsServer(wanted.getVolumeId())
                    ? direct.get()
                    : sharing.unlessShared(volume, direct);
        }
    }

    private Map<String, String> publishDirectly(
            String volume, String node, String name, VolumeCapability use, boolean readOnly) {
        kubernetes.ifPresent(api -> LostNode.requirePresent(api, name));
        if (NodeNqn.isNodeId(node)) {
            return new NvmePublications(cluster, node)
                    .publish(volume, readOnly, Requests.manyNodes(use))
                    .context();
        }
        String export = publication(volume).publish(node, readOnly, Requests.manyNodes(use));
        cluster.awaitServed(volume, export, name);
        return Map.of(EXPORT, export);
    }

    private static ControllerPublishVolumeResponse response(Map<String, String> context) {
        return ControllerPublishVolumeResponse.newBuilder().putAllPublishContext(context).build();
    }

    private void unpublish(ControllerUnpublishVolumeRequest wanted) {
        String volume = Names.volumeOf(Requests.required(wanted.getVolumeId(), "volume_id"));
        Optional<String> node =
                Optional.of(wanted.getNodeId())
                        .filter(id -> !id.isEmpty())
                        .map(id -> nodeName(id).orElse(id));
        // The publication of a shared volume belongs to its NFS server, which may run on this node.
        if (!Names.isOfNfsServer(wanted.getVolumeId())) {
            try (var _ = locks.lock(volume + "/" + node.orElse(""))) {
                if (sharing.unpublish(volume, node)) {
                    return;
                }
            }
        }
        try (var _ = locks.lock(volume)) {
            StorageException.ignoring(
                    ErrorCode.NOT_FOUND,
                    () -> {
                        ids(wanted.getNodeId()).forEach(publication(volume)::unpublish);
                        publication(volume).awaitCoordinator();
                    });
        }
    }

    /** The name of the node with this id; empty if it is not an id of this driver. */
    public static Optional<String> nodeName(String id) {
        return id.startsWith(NODE)
                ? Optional.of(id.substring(NODE.length()))
                : NodeNqn.nodeName(id);
    }

    /** A node has one id for each protocol, and may have changed its protocol since publishing. */
    private static List<String> ids(String node) {
        Optional<String> other =
                node.startsWith(NODE)
                        ? NodeNqn.nodeId(node.substring(NODE.length()))
                        : NodeNqn.nodeName(node).map(name -> NODE + name);
        return Stream.concat(Stream.of(node), other.stream()).toList();
    }

    private VolumePublication publication(String volume) {
        return new VolumePublication(cluster, volume);
    }
}
