package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;

/**
 * The point in an extent's sequence of writes at which a snapshot was taken, called the snapshot
 * point. The snapshot contains all changes before this point.
 *
 * @param epoch the epoch in which the snapshot was taken
 * @param seq the sequence number of the snapshot itself, which consumes a sequence number just as a
 *     write does
 */
public record ExtentCut(ExtentId extent, long epoch, long seq) {}
