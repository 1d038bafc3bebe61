package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;

/**
 * The space that a device keeps for one mirror of a volume that is being rewritten.
 *
 * @param totalBytes the size of the whole reservation; another value starts a new reservation
 * @param remainingBytes the most that the rewrite has yet to write to the mirror
 */
public record MirrorReservation(
        DeviceId device, MirrorId mirror, long totalBytes, long remainingBytes) {}
