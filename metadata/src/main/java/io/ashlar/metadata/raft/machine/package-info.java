/**
 * The Ratis state machine over the mapping tables. The leader turns each command into events, the
 * log replicates them, and every peer applies them on Ratis' single updater thread. Queries run on
 * other threads, and only on a leader that has confirmed its leadership.
 */
@NullMarked
package io.ashlar.metadata.raft.machine;

import org.jspecify.annotations.NullMarked;
