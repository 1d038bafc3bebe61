package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;

/**
 * The space that is reserved on a device for a rewrite of one mirror.
 *
 * @param totalBytes the whole reservation
 * @param remainingBytes the part that the rewrite has not yet reported as used
 */
@Internal
public record Reservation(long totalBytes, long remainingBytes) {}
