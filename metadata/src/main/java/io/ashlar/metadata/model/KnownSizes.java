package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import java.util.Optional;
import java.util.Set;

/**
 * What the leader has learned about the space of the mirrors on live servers. It changes with each
 * report.
 */
public interface KnownSizes {

    /** Returns a mirror's space, unless the mirror is empty or has not been reported. */
    Optional<MirrorSpace> find(MirrorId mirror);

    /** Returns the devices that are reported in full: their other mirrors are empty. */
    Set<DeviceId> listed();
}
