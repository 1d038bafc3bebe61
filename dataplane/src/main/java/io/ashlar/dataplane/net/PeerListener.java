package io.ashlar.dataplane.net;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ListenFailure;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Accepts links from other servers. On these links, the other server sends requests and this server
 * sends replies. Thread-safe.
 */
public final class PeerListener implements AutoCloseable {

    /**
     * The most connections that one server opens to another: a link and a probe for each of 64
     * shards, and a reachability check.
     */
    private static final int MAX_PER_SERVER = 2 * 64 + 1;

    private final Endpoint endpoint;
    private final IntFunction<EventLoop> home;
    private final LinkHandler<FromPeer, ToPeer> handler;
    private final ChannelGroup accepted =
            new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final Channel server;
    private volatile int maxAccepted;

    /**
     * A dedicated loop that accepts connections, reads hellos and answers liveness probes, so that
     * volume I/O cannot delay these tasks.
     */
    private final EventLoopGroup acceptor;

    /**
     * Starts listening.
     *
     * @param address the listen address; port 0 for any free one
     * @param loops the loops for links; the listener starts one more with the same transport
     * @param home maps the shard in a hello, from 0 to 65,534, to one of {@code loops}
     * @param handler receives the events of all links, each on that link's loop
     * @throws StorageException {@code IO} if the address cannot be bound
     */
    public PeerListener(
            HostPort address,
            Endpoint endpoint,
            EventLoopGroup loops,
            IntFunction<EventLoop> home,
            LinkHandler<FromPeer, ToPeer> handler) {
        this.endpoint = endpoint;
        this.maxAccepted = endpoint.config().maxAccepted();
        this.acceptor = Transport.of(loops).plainLoops(1);
        this.home = shard -> shard == PeerTarget.PROBE ? acceptor.next() : home.apply(shard);
        this.handler = handler;
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(acceptor)
                        .channel(Transport.of(loops).listening(address.resolve()))
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel);
                                    }
                                })
                        .bind(address.resolve())
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stopAcceptor();
            throw new StorageException(
                    ErrorCode.IO, ListenFailure.text(address, bound.cause()), bound.cause());
        }
        server = bound.channel();
    }

    /**
     * Raises the connection limit by what this many other servers can need. The configured limit
     * remains as a reserve for servers that are not known yet, and for broken connections that have
     * not timed out.
     */
    public void expectServers(int count) {
        maxAccepted = endpoint.config().maxAccepted() + count * MAX_PER_SERVER;
    }

    private void accept(Channel channel) {
        int limit = maxAccepted;
        if (accepted.size() >= limit) {
            endpoint.metrics().overLimit();
            endpoint.metrics()
                    .refused(
                            channel.remoteAddress(),
                            ErrorCode.UNAVAILABLE,
                            "more than " + limit + " connections");
            var _ = channel.close();
            return;
        }
        accepted.add(channel);
        endpoint.config()
                .tls()
                .ifPresent(tls -> channel.pipeline().addLast(tls.accept(channel.alloc())));
        channel.pipeline()
                .addLast(
                        new LinkChannel<>(
                                channel,
                                Side.ACCEPTING,
                                endpoint,
                                Optional.empty(),
                                home,
                                handler));
    }

    /** Returns the bound address. */
    public HostPort address() {
        InetSocketAddress local = (InetSocketAddress) server.localAddress();
        return new HostPort(local.getAddress().getHostAddress(), local.getPort());
    }

    /** Stops listening and closes every accepted link; returns when the sockets are closed. */
    @Override
    public void close() {
        server.close().awaitUninterruptibly();
        accepted.close().awaitUninterruptibly();
        stopAcceptor();
    }

    private void stopAcceptor() {
        acceptor.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
