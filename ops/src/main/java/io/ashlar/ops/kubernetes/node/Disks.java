package io.ashlar.ops.kubernetes.node;

import io.ashlar.metadata.model.VolumeRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Attaches volumes to this machine as block devices. Devices outlive the process, and a new process
 * takes over the devices that an earlier one attached. Callers make one call per volume at a time.
 * Failures are {@code StorageException}s.
 */
public interface Disks extends AutoCloseable {

    /** How long requests wait for a server, or for the node plugin to restart, before they fail. */
    Duration OUTAGE_TIMEOUT = Duration.ofMinutes(5);

    /**
     * An attached volume.
     *
     * @param device the path of its block device
     * @param export the export name of the publication under which it was attached
     * @param volumeId the id that the volume had then; empty if its server sent none
     */
    record Disk(Path device, String export, Optional<Long> volumeId) {

        /**
         * Whether this disk belongs to the given volume. A volume that is deleted and created again
         * has the same export names, but another id.
         */
        boolean isOf(VolumeRow volume) {
            return volumeId.map(id -> id == volume.id().value()).orElse(true);
        }
    }

    /**
     * Attaches a volume that is not attached yet, and returns its device.
     *
     * @param context the publish context
     */
    Path attach(String volume, Map<String, String> context, boolean readOnly);

    /** The device of a volume, if it is attached. */
    Optional<Disk> find(String volume);

    /** Whether the kernel may remove a device that is in use; see {@link DeviceReservations}. */
    default boolean removesDevices() {
        return false;
    }

    /** Whether a volume was not detached, but the kernel has removed its device. */
    default boolean isLost(String volume) {
        return false;
    }

    /** Detaches a volume even if it is in use. Requests in flight fail. */
    void detach(String volume);

    /**
     * Resizes a device after its volume has grown. Growing the volume has already closed the
     * device's connections once.
     */
    void grow(String volume, long bytes);

    /** Leaves all devices attached. */
    @Override
    void close();
}
