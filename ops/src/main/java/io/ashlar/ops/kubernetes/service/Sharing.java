package io.ashlar.ops.kubernetes.service;

import csi.v1.Csi.VolumeCapability;
import csi.v1.Csi.VolumeCapability.AccessMode.Mode;
import csi.v1.Csi.VolumeCapability.MountVolume;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the Controller calls do for file systems that several nodes write, which one NFS server
 * shares among them. Thread-safe.
 */
public interface Sharing {

    /** That of a controller that runs no NFS servers. */
    Sharing NONE = new Sharing() {};

    /** Whether a capability asks for a shared file system. */
    static boolean isNeeded(VolumeCapability use) {
        return use.hasMount() && Requests.mode(use) == Mode.MULTI_NODE_MULTI_WRITER;
    }

    /** Why a volume cannot be shared with this file system and its options; empty if it can. */
    default Optional<String> mountProblem(MountVolume mount) {
        return Optional.of(
                "ReadWriteMany file systems are turned off: set the chart's value share.enabled, or use volumeMode Block");
    }

    /** Why the controller cannot serve a capability that is otherwise valid; empty if it can. */
    default Optional<String> problem(VolumeCapability use) {
        return isNeeded(use) ? mountProblem(use.getMount()) : Optional.empty();
    }

    /** Refuses a capability that has a {@link #problem}. */
    default void check(VolumeCapability use) {
        Optional<String> problem = problem(use);
        if (problem.isPresent()) {
            throw Requests.invalid(problem.get());
        }
    }

    /**
     * Lets a node mount the volume, and returns the publish context. The server may start later.
     */
    default Map<String, String> publish(
            String volume, String node, String nodeId, MountVolume mount, boolean readOnly) {
        throw Requests.invalid(mountProblem(mount).orElseThrow());
    }

    /**
     * Publishes a volume for direct use, while it cannot get an NFS server. Fails if it has one,
     * which may be starting or stopping. Callers make one such call per volume at a time.
     */
    default <T> T unlessShared(String volume, Supplier<T> publish) {
        return publish.get();
    }

    /**
     * Returns when the volume's NFS server refuses a node, or all if none is named.
     *
     * @return false if the volume is not shared now
     */
    default boolean unpublish(String volume, Optional<String> node) {
        return false;
    }

    /** Grows the file system of a volume that has grown, if it is shared now. */
    default void grow(String volume, long bytes) {}

    /** Removes what is left of the NFS server of a volume that is to be deleted. */
    default void remove(String volume) {}
}
