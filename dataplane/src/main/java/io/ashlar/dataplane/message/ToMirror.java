package io.ashlar.dataplane.message;

import io.ashlar.common.id.MirrorId;

/**
 * A request to a mirror, with the session that it belongs to.
 *
 * @param mirror the recipient
 * @param epoch the coordinator's epoch
 * @param conn the session number, which increases within the epoch; see {@link SessionNumber}
 * @param request the content
 */
public record ToMirror(MirrorId mirror, long epoch, long conn, MirrorRequest request)
        implements ToPeer {}
