package io.ashlar.dataplane.journal;

import io.ashlar.common.id.SnapshotId;

/**
 * A snapshot point: the position of a snapshot in an extent's history. The snapshot includes every
 * change up to that position and no later one.
 *
 * @param snapshot the snapshot's id; if taking the snapshot is retried, the retry has the same id
 *     and a new position
 * @param at the position of the snapshot; taking a snapshot consumes a sequence number, like any
 *     other change
 */
public record Cut(SnapshotId snapshot, Position at) {}
