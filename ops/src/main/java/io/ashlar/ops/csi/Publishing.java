package io.ashlar.ops.csi;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.ops.action.VolumePublication;
import io.ashlar.ops.csi.message.Capability;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.ControllerCalls.Publish;
import io.ashlar.ops.csi.message.ControllerCalls.Published;
import io.ashlar.ops.csi.message.ControllerCalls.Unpublish;
import java.util.Map;

/**
 * Implements the CSI Controller calls that grant and revoke a node's access to a volume. A publish
 * call gives the node an NBD export name to connect to, and returns only once a storage server
 * accepts that name. By then, any node whose access was revoked is fenced and can no longer write.
 */
final class Publishing {

    /** Prefix of this driver's node ids, which distinguishes them from other drivers' ids. */
    static final String NODE = "node:";

    /** Key in the publish context for the NBD export name that the node must use. */
    static final String EXPORT = "export";

    private final Cluster cluster;
    private final OperationLocks locks;

    Publishing(Cluster cluster, OperationLocks locks) {
        this.cluster = cluster;
        this.locks = locks;
    }

    void addTo(Methods methods) {
        methods.add("Controller/ControllerPublishVolume", Publish.class, this::publish);
        methods.add("Controller/ControllerUnpublishVolume", Unpublish.class, this::unpublish);
    }

    private Published publish(Publish wanted) {
        String volume = Requests.required(wanted.volume(), "volume_id");
        String node = Requests.required(wanted.node(), "node_id");
        Capability use = Requests.required(wanted.capability());
        boolean readOnly = wanted.readOnly() || use.mode().readOnly();
        if (!node.startsWith(NODE)) {
            throw new CallFailure(
                    Status.NOT_FOUND, "'" + node + "' is not a node id of this driver");
        }
        return locks.run(
                volume,
                () -> {
                    String export =
                            publication(volume).publish(node, readOnly, use.mode().manyNodes());
                    cluster.awaitServed(volume, export, node.substring(NODE.length()));
                    return new Published(Map.of(EXPORT, export));
                });
    }

    private Done unpublish(Unpublish wanted) {
        String volume = Requests.required(wanted.volume(), "volume_id");
        return locks.run(
                volume,
                () -> {
                    try {
                        publication(volume).unpublish(wanted.node());
                        cluster.awaitHeard(volume);
                    } catch (StorageException e) {
                        if (e.code() != ErrorCode.NOT_FOUND) {
                            throw e;
                        }
                    }
                    return new Done();
                });
    }

    private VolumePublication publication(String volume) {
        return new VolumePublication(new ClusterRequests(cluster), volume);
    }
}
