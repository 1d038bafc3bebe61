package io.ashlar.ops.csi;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Attaches volumes to this machine as block devices. Implementations keep no state in memory, so a
 * new process finds the devices that an earlier one attached. Callers make one call per volume at a
 * time. Failures are {@code StorageException}s.
 */
interface Disks extends AutoCloseable {

    /**
     * An attached volume.
     *
     * @param device the path of its block device
     * @param export the NBD export name under which it was attached
     */
    record Disk(Path device, String export) {}

    /** Attaches a volume that is not attached yet, and returns its device. */
    Path attach(String volume, String export, boolean readOnly);

    /** The device of a volume, if it is attached. */
    Optional<Disk> find(String volume);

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
