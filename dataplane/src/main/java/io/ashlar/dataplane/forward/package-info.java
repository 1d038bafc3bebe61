/**
 * Lets any server serve any volume. A server without the volume's lease forwards client I/O to the
 * lease holder (protocol.md, "Forwarding").
 *
 * <p>A session connects one forwarding process to the lease holder of one volume. It uses one link
 * during one epoch, and ends when the link breaks or the epoch ends. A process numbers its
 * sessions, and a new session opens only when no request of the earlier ones can take effect any
 * more. So if a request is resent, the original never takes effect after the resent copy (hazard
 * H17).
 *
 * <p>{@link io.ashlar.dataplane.forward.Forwarder} implements the forwarding server's side, and
 * {@link io.ashlar.dataplane.forward.HostedSessions} the lease holder's side. Both run on the
 * volume's shard.
 */
@NullMarked
package io.ashlar.dataplane.forward;

import org.jspecify.annotations.NullMarked;
