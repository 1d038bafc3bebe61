package io.ashlar.dataplane.journal;

import io.ashlar.common.id.SnapshotId;

/**
 * A snapshot point, which marks where in an extent's write history a snapshot was taken. The
 * snapshot includes every change up to that point and no later one.
 *
 * @param snapshot the snapshot's id; if taking the snapshot is retried, the retry has the same id
 *     and a later point
 * @param at the epoch and sequence number of the point; taking a snapshot consumes a sequence
 *     number, like any other change
 */
public record Cut(SnapshotId snapshot, Position at) {}
