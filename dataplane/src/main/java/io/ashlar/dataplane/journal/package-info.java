/**
 * The values that make up a mirror's history: changes in (epoch, seq) order, snapshot points,
 * resync starts, page copies and repairs.
 *
 * <p>They perform no I/O, and are shared by the wire format, the device store and the replication
 * state machines.
 */
@NullMarked
package io.ashlar.dataplane.journal;

import org.jspecify.annotations.NullMarked;
