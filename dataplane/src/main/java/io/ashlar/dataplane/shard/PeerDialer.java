package io.ashlar.dataplane.shard;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.netty.channel.EventLoop;

/** Maintains a link to another server, following changes of its address. */
public interface PeerDialer {

    /**
     * Connects, and reconnects until the result is closed.
     *
     * @param shard the caller's shard, which is sent in the hello
     * @param loop the loop on which the handler is called
     */
    AutoCloseable dial(
            ServerId server, int shard, EventLoop loop, LinkHandler<ToPeer, FromPeer> handler);
}
