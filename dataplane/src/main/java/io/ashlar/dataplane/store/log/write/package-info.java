/**
 * The write path of a device: validation, space accounting, appending to the log, syncs and
 * checkpoints.
 *
 * <p>{@link Replay} applies a record to the in-memory state. The same code runs when the record is
 * appended and when recovery reads it, so both arrive at the same state.
 */
@NullMarked
package io.ashlar.dataplane.store.log.write;

import org.jspecify.annotations.NullMarked;
