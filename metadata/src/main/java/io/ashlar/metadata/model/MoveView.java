package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;

/**
 * A running or planned move of a mirror, for display.
 *
 * @param extent the extent's index in the volume
 * @param bytes the estimated space of the mirror
 * @param copiedBytes the space that the new mirror has so far; 0 if its server does not report it
 */
public record MoveView(
        String volume,
        int extent,
        DeviceId source,
        DeviceId target,
        MirrorMove.Reason reason,
        long bytes,
        long copiedBytes) {}
