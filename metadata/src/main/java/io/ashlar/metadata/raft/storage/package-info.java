/**
 * The files of a metadata peer: Raft log segments, snapshots (RocksDB checkpoints), and the other
 * peers' commit indexes. Ratis writes the log. This package checks and repairs it before Ratis
 * starts, and adds the syncs that Ratis omits, so that a power cut loses no acknowledged entry.
 */
@NullMarked
package io.ashlar.metadata.raft.storage;

import org.jspecify.annotations.NullMarked;
