/**
 * Stores the mapping tables in RocksDB. No other package uses RocksDB.
 *
 * <p>The Raft log serves as the write-ahead log. Each write batch holds the rows that one log entry
 * changed, and that entry's index. Only checkpoints are synced, and after a restart the log is
 * replayed from the newest one.
 */
@NullMarked
package io.ashlar.metadata.store;

import org.jspecify.annotations.NullMarked;
