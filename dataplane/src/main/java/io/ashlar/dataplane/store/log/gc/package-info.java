/**
 * Garbage collection of the log. {@link Cleaner} copies the live data out of a segment, and a later
 * checkpoint frees the segment. {@link Housekeeping} decides when the cleaner and checkpoints run.
 * {@link Compaction} and {@link LogShrinker} return unused space to the file system.
 *
 * <p>All of this work runs on the device thread, in small steps between batches of requests. Only
 * the reads of the segment that is being cleaned run on another thread.
 */
@NullMarked
package io.ashlar.dataplane.store.log.gc;

import org.jspecify.annotations.NullMarked;
