/**
 * The life cycle of a volume's lease. A server acquires it, serves an epoch under it, and hands it
 * over or releases it. This package also finds a client's route to the lease holder.
 *
 * <p>Everything runs on one event loop, with no clock, thread, socket or log of its own. {@link
 * io.ashlar.dataplane.lease.LeasePort} supplies those, so a shard and the simulator run the same
 * code. {@link io.ashlar.dataplane.lease.Leases} is the entry point.
 */
@NullMarked
package io.ashlar.dataplane.lease;

import org.jspecify.annotations.NullMarked;
