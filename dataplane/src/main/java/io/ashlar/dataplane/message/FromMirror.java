package io.ashlar.dataplane.message;

import io.ashlar.common.id.MirrorId;

/**
 * A mirror's reply, with the session that it belongs to.
 *
 * @param mirror the sender
 * @param epoch the session's epoch
 * @param conn the session number
 * @param reply the content
 */
public record FromMirror(MirrorId mirror, long epoch, long conn, MirrorReply reply)
        implements FromPeer {}
