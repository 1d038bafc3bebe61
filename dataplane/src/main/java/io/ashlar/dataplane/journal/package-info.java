/**
 * The value types that make up a mirror's history. The history consists of changes, which are
 * ordered by epoch and sequence number (seq), and of records for snapshots, for the start of a
 * resync, for the blocks that a resync copied, and for repaired blocks.
 *
 * <p>These types perform no I/O. The wire format, the device store and the replication state
 * machines all use them.
 */
@NullMarked
package io.ashlar.dataplane.journal;

import org.jspecify.annotations.NullMarked;
