/**
 * The events that the Raft log carries. Each records a decision of the leader, with the
 * preconditions under which it was made. Applying an event only checks those and writes rows, so
 * metadata peers of different versions cannot diverge. This package uses no I/O, clock or
 * randomness.
 */
@NullMarked
package io.ashlar.metadata.event;

import org.jspecify.annotations.NullMarked;
