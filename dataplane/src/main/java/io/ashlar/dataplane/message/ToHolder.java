package io.ashlar.dataplane.message;

import io.ashlar.common.id.VolumeId;

/**
 * A client request that is forwarded to the volume's lease holder (protocol.md, "Forwarding").
 *
 * @param volume the session's volume
 * @param epoch the epoch under which the lease holder opened the session; 0 in {@code Open}
 * @param session the session number, which increases over the life of the forwarding process
 * @param request the content
 */
public record ToHolder(VolumeId volume, long epoch, long session, ForwardRequest request)
        implements ToPeer {}
