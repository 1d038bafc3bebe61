package io.ashlar.ops.kubernetes.service;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.volume.Conditions;
import io.grpc.Status;
import java.util.List;
import java.util.Map;

/**
 * The cluster operations that the CSI driver needs. Thread-safe. Refusals are {@code
 * StorageException}s. A method that changes something returns when the change has taken effect.
 */
public interface ClusterCalls extends MetadataClient {

    /** Lists volumes page by page. */
    default VolumePages volumes() {
        return new VolumePages(query -> ask(query, Answer.Volumes.class));
    }

    /** Returns the conditions of listed volumes; none if the leader runs an earlier version. */
    default Map<VolumeId, VolumeCondition> conditions(Answer.Volumes listed) {
        return Conditions.of(this, listed);
    }

    /** Lists snapshots page by page. */
    default SnapshotPages snapshots() {
        return new SnapshotPages(query -> ask(query, Answer.Snapshots.class));
    }

    /** Returns the connector for the NBD connections of nodes. */
    default NbdConnector connector() {
        return NbdConnector.encrypting(() -> access().tls());
    }

    /** Returns the access that the actions need. */
    default ClusterAccess access() {
        throw new CallFailure(Status.UNIMPLEMENTED, "this call is not supported by the cluster");
    }

    /** The driver's owner closes the connection. */
    @Override
    default void close() {}

    /** Grows a volume to the given size in bytes. */
    void grow(String volume, long bytes);

    /** Takes a snapshot. */
    void take(SnapshotName name);

    /** Deletes a snapshot; does nothing if it does not exist. */
    default void delete(SnapshotName name) {
        try {
            submit(new Command.DeleteSnapshot(name.volume(), name.snapshot()), Answer.Done.class);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
        }
    }

    /**
     * Deletes a volume, but not its snapshots; fails with {@code IN_USE} if a client is attached.
     */
    void delete(String volume);

    /**
     * Waits until a server serves this export. By then, every node that may no longer use the
     * volume is fenced. It asks the servers in the order that suits the given node.
     */
    void awaitServed(String volume, String export, String node);

    /**
     * Waits until the volume's coordinator has learned which nodes the volume is published to, or
     * until there is no coordinator.
     */
    void awaitHeard(String volume);

    /** The NBD addresses for a volume, in order of preference. */
    List<HostPort> servers(String volume);

    /**
     * The NBD addresses for a volume, in order of preference for this machine, which is the given
     * node.
     */
    default List<HostPort> servers(String volume, String node) {
        return servers(volume);
    }
}
