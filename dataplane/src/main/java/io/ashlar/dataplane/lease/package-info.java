/**
 * Manages the life cycle of a volume's lease. A server acquires the lease, coordinates the volume
 * for one epoch, and then hands the lease over or releases it. This package also finds a client's
 * route to the lease holder.
 *
 * <p>Everything runs on one event loop. The package has no clock, thread, socket or log of its own:
 * it reaches the outside through interfaces such as {@link io.ashlar.dataplane.lease.LeasePort}, so
 * that a real server and the simulator run the same code. {@link io.ashlar.dataplane.lease.Leases}
 * is the entry point.
 */
@NullMarked
package io.ashlar.dataplane.lease;

import org.jspecify.annotations.NullMarked;
