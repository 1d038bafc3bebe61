package io.ashlar.metadata.model;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import java.util.Optional;
import java.util.UUID;

/**
 * What hosts recognize a disk by: the NVMe UUID, NGUID and serial number. They derive from the ids
 * of a volume. A copy that replaces that volume adopts its identity, so that hosts mount it under
 * the same path.
 */
public record DiskIdentity(ClusterId cluster, VolumeId volume) {

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static DiskIdentity parse(String text) {
        String[] parts = text.split(":", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("a disk's identity has the form CLUSTER:VOLUME");
        }
        return new DiskIdentity(ClusterId.parse(parts[0]), new VolumeId(Long.parseLong(parts[1])));
    }

    /** Returns the UUID of the NVMe namespace. */
    public UUID uuid() {
        return new SubsystemNqn(cluster, volume, Optional.empty()).namespaceUuid();
    }

    @Override
    public String toString() {
        return cluster + ":" + volume.value();
    }
}
