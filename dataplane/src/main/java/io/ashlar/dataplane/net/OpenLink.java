package io.ashlar.dataplane.net;

import io.ashlar.dataplane.net.wire.Hello;
import io.ashlar.dataplane.net.wire.Identity;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;

/** A link that has completed its hello exchange. Confined to its event loop. */
record OpenLink<S>(LinkChannel<S, ?> owner, Channel channel, Hello theirs) implements PeerLink<S> {

    @Override
    public Identity peer() {
        return theirs.from();
    }

    @Override
    public EventLoop loop() {
        return channel.eventLoop();
    }

    @Override
    public void send(S message) {
        owner.send(message);
    }

    @Override
    public long retransmissions() {
        return channel instanceof EpollSocketChannel socket && socket.isActive()
                ? socket.tcpInfo().totalRetrans()
                : 0;
    }

    @Override
    public void close(String reason) {
        owner.close(reason);
    }

    @Override
    public String toString() {
        return theirs.from().server() + " at " + channel.remoteAddress();
    }
}
