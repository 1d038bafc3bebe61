package io.ashlar.metadata.raft.metrics;

import io.ashlar.common.metrics.Meaning;

/** A metadata peer's metrics for itself and for its view of the group. */
record GroupSample(
        @Meaning("Whether this peer leads, and has applied what its predecessors committed.")
                boolean leader,
        @Meaning("Whether this peer knows of a leader.") boolean leaderKnown,
        @Meaning("The Raft term; each election begins the next.") long term,
        @Meaning("Peers of the group, this one included.") int peers,
        @Meaning("Last entry of this peer's log.") long logIndex,
        @Meaning("Last entry that a majority has.") long committedIndex,
        @Meaning("Last entry that this peer's tables hold.") long appliedIndex,
        @Meaning("Entries that are committed and not in this peer's tables yet.") long applyLag,
        @Meaning("Last entry that the newest snapshot holds.") long snapshotIndex,
        @Meaning("Bytes of the files in which RocksDB keeps the tables.") long tableBytes,
        @Meaning("Bytes of the Raft log's files.") long logBytes) {}
