package io.ashlar.dataplane.message;

import io.ashlar.common.id.VolumeId;

/**
 * A message from a lease holder to a forwarding server, with the session that it belongs to.
 *
 * @param volume the session's volume
 * @param epoch the session's epoch; 0 in {@code Refused}
 * @param session the session number
 * @param reply the content
 */
public record FromHolder(VolumeId volume, long epoch, long session, ForwardReply reply)
        implements FromPeer {}
