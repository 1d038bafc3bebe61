/**
 * The TCP links between storage servers. Their frame format is in the {@code wire} subpackage.
 *
 * <p>A server opens links to other servers ({@link io.ashlar.dataplane.net.PeerConnector}) and
 * accepts links from them ({@link io.ashlar.dataplane.net.PeerListener}); in this package, "peer"
 * means a remote storage server. The connecting side sends requests, and the accepting side sends
 * replies. Messages on a link arrive in order and are checksummed. When a link breaks, the messages
 * in flight are lost, and the replication and forwarding sessions that used the link end. All state
 * of a link is confined to its event loop.
 */
@NullMarked
package io.ashlar.dataplane.net;

import org.jspecify.annotations.NullMarked;
