package io.ashlar.dataplane.journal;

import io.ashlar.common.id.SnapshotId;

/**
 * A snapshot point: the position of a snapshot in an extent's history. The snapshot includes every
 * change up to that position and no later one.
 *
 * @param snapshot the snapshot's id; a retry of the same snapshot gets another position
 * @param at the position, which the snapshot takes in the sequence like any other change
 */
public record Cut(SnapshotId snapshot, Position at) {}
