/**
 * The TCP links between storage servers. Their frame format is in {@code wire}.
 *
 * <p>A server opens links to other servers ({@link io.ashlar.dataplane.net.PeerConnector}) and
 * accepts theirs ({@link io.ashlar.dataplane.net.PeerListener}); in this package, "peer" means a
 * remote storage server. The connecting side sends requests, and the accepting side sends replies.
 * A link is ordered and checksummed. When it breaks, messages in flight are lost, and the state
 * machines above it end their sessions. All state of a link is confined to its event loop.
 */
@NullMarked
package io.ashlar.dataplane.net;

import org.jspecify.annotations.NullMarked;
