package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;

/**
 * A snapshot point: the position of a snapshot in an extent's history. The snapshot contains all
 * changes before this position.
 *
 * @param epoch the epoch in which the snapshot was taken
 * @param seq the sequence number of the snapshot itself, which consumes a sequence number just as a
 *     write does
 */
public record ExtentCut(ExtentId extent, long epoch, long seq) {}
