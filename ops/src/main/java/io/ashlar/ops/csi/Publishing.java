package io.ashlar.ops.csi;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.rpc.CallFailure;
import io.ashlar.common.rpc.Status;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.ops.csi.message.Capability;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.ControllerCalls.Publish;
import io.ashlar.ops.csi.message.ControllerCalls.Published;
import io.ashlar.ops.csi.message.ControllerCalls.Unpublish;
import java.util.Map;

/**
 * The Controller calls that grant and revoke a node's access to a volume. A publish call returns
 * only when a server serves the new publication, so any previous user is fenced by then.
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
                    Publication made =
                            cluster.submit(
                                            new Command.PublishVolume(
                                                    volume, node, readOnly, use.mode().manyNodes()),
                                            Answer.Volume.class)
                                    .view()
                                    .volume()
                                    .publications()
                                    .of(node)
                                    .orElseThrow();
                    String export = new PublishedName(volume, made.number()).toString();
                    cluster.awaitServed(volume, export);
                    return new Published(Map.of(EXPORT, export));
                });
    }

    private Done unpublish(Unpublish wanted) {
        String volume = Requests.required(wanted.volume(), "volume_id");
        return locks.run(
                volume,
                () -> {
                    try {
                        unpublish(volume, wanted.node());
                    } catch (StorageException e) {
                        if (e.code() != ErrorCode.NOT_FOUND) {
                            throw e;
                        }
                    }
                    return new Done();
                });
    }

    /**
     * Revokes the current publication by its number, so that a delayed command cannot revoke a
     * newer publication to the same node.
     */
    private void unpublish(String volume, String node) {
        long number =
                cluster.ask(new Query.ShowVolume(volume), Answer.Volume.class)
                        .view()
                        .volume()
                        .publications()
                        .of(node)
                        .map(Publication::number)
                        .orElse(0L);
        if (number != 0 || node.isEmpty()) {
            cluster.submit(new Command.UnpublishVolume(volume, node, number), Answer.Volume.class);
        }
        cluster.awaitHeard(volume);
    }
}
