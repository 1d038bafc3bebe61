package io.ashlar.dataplane.shard;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.netty.channel.EventLoop;

/** Maintains a link to another server, following changes of its address. */
public interface PeerDialer {

    /**
     * Connects to a server, and reconnects after failures until the returned action is run.
     *
     * @param shard the index of the caller's shard, which is sent in the hello message
     * @param loop the loop on which the handler is called
     */
    Runnable dial(
            ServerId server, int shard, EventLoop loop, LinkHandler<ToPeer, FromPeer> handler);
}
