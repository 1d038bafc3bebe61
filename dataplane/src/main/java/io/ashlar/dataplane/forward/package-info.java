/**
 * Lets any server serve any volume. A server without the volume's lease forwards client I/O to the
 * lease holder (protocol.md, "Forwarding").
 *
 * <p>A session connects one forwarding process to the lease holder of one volume. It belongs to one
 * link and one epoch, and ends with either. A process numbers its sessions, and the next one opens
 * only when no request of the earlier ones can take effect any more. So the first copy of a resent
 * request never lands after the second (H17).
 *
 * <p>{@link io.ashlar.dataplane.forward.Forwarder} is the forwarding side, and {@link
 * io.ashlar.dataplane.forward.HostedSessions} the lease holder's. Both run on the volume's shard.
 */
@NullMarked
package io.ashlar.dataplane.forward;

import org.jspecify.annotations.NullMarked;
