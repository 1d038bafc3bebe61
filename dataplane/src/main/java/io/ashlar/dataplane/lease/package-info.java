/**
 * The life of a lease: a server acquires it, serves an epoch under it, hands it over or gives it
 * up. Clients find their route to whichever server has it.
 *
 * <p>Everything runs on one loop, and has no clock, thread, socket or log of its own. These come
 * through {@link io.ashlar.dataplane.lease.LeasePort}, so a shard and the simulator run the same
 * code. {@link io.ashlar.dataplane.lease.Leases} is the entrance.
 */
@NullMarked
package io.ashlar.dataplane.lease;

import org.jspecify.annotations.NullMarked;
