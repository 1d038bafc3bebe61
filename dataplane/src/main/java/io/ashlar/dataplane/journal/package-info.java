/**
 * The value types that make up a mirror's history: changes, ordered by epoch and sequence number
 * (seq), snapshot points, resync starts, page copies and repairs.
 *
 * <p>These types perform no I/O. The wire format, the device store and the replication state
 * machines all use them.
 */
@NullMarked
package io.ashlar.dataplane.journal;

import org.jspecify.annotations.NullMarked;
