/**
 * The mirror's side of the replication protocol: sessions, epochs and read leases.
 *
 * <p>{@code Mirror} is a state machine without I/O, threads or a clock. A shard or the simulator
 * passes it messages and implements its {@code MirrorPort}.
 */
@NullMarked
package io.ashlar.dataplane.mirror;

import org.jspecify.annotations.NullMarked;
