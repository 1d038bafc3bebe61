package io.ashlar.metadata.model;

/**
 * The space that is reserved on a device for a rewrite of one mirror.
 *
 * @param totalBytes the whole reservation
 * @param remainingBytes the part that the rewrite has not yet reported as used
 */
public record Reservation(long totalBytes, long remainingBytes) {}
