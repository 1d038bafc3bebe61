/**
 * Wrappers around a peer's gRPC transport that add guarantees which Ratis lacks: a deposed leader
 * answers no read, a rolled-back peer or group is detected, and an entry is acknowledged only after
 * it is synced. This package also serves the storage servers' heartbeat streams on the Raft port.
 */
@NullMarked
package io.ashlar.metadata.raft.transport;

import org.jspecify.annotations.NullMarked;
