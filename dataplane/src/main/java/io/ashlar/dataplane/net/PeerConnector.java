package io.ashlar.dataplane.net;

import io.ashlar.common.time.Backoff;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Maintains a link to one remote server. If connecting fails or the link breaks, it retries with
 * exponential backoff and jitter. Everything except name resolution runs on its event loop.
 */
public final class PeerConnector implements AutoCloseable {

    /** Linux's socket option 2 of protocol 6. */
    private static final ChannelOption<Integer> TCP_MAXSEG =
            new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);

    private static final int SMALL_SEGMENT_BYTES = 536;

    private final EventLoop loop;
    private final Endpoint endpoint;
    private final PeerTarget peer;
    private final LinkHandler<ToPeer, FromPeer> handler;
    private final ChannelFactory<Channel> channels;

    private boolean smallPackets;
    private boolean wanted;
    private Optional<Channel> channel = Optional.empty();
    private final Backoff backoff;
    private long beganAtNanos;

    /**
     * Creates a connector that does nothing until {@link #start()}.
     *
     * @param loop the loop on which all events of its links are delivered
     * @param handler receives the events; {@code down} of one link precedes {@code up} of the next
     */
    public PeerConnector(
            EventLoop loop,
            Endpoint endpoint,
            PeerTarget peer,
            LinkHandler<ToPeer, FromPeer> handler) {
        this(
                loop,
                endpoint,
                peer,
                handler,
                new ReflectiveChannelFactory<>(Transport.of(loop).connecting()));
    }

    PeerConnector(
            EventLoop loop,
            Endpoint endpoint,
            PeerTarget peer,
            LinkHandler<ToPeer, FromPeer> handler,
            ChannelFactory<Channel> channels) {
        this.channels = channels;
        this.loop = loop;
        this.endpoint = endpoint;
        this.peer = peer;
        this.handler = handler;
        backoff = new Backoff(endpoint.config().minBackoff(), endpoint.config().maxBackoff());
    }

    /**
     * Makes both directions of its connections use packets that fit any MTU, if the transport can.
     * Call it before {@link #start()}.
     */
    public void useSmallPackets() {
        smallPackets = true;
    }

    /** Starts connecting. Thread-safe; call once. */
    public void start() {
        loop.execute(() -> {
            wanted = true;
            resolve();
        });
    }

    /** Stops connecting and closes the link. If it was up, {@code down} follows. Thread-safe. */
    @Override
    public void close() {
        loop.execute(() -> {
            wanted = false;
            channel.ifPresent(open -> {
                var _ = open.close();
            });
        });
    }

    /** Resolves the name off the event loop, because DNS may block for seconds. */
    private void resolve() {
        Thread.ofVirtual()
                .name("resolve-" + peer.server())
                .start(() -> {
                    InetSocketAddress address = peer.address().resolve();
                    loop.execute(() -> connect(address));
                });
    }

    private void connect(InetSocketAddress address) {
        if (!wanted) {
            return;
        }
        beganAtNanos = System.nanoTime();
        if (address.isUnresolved()) {
            handler.failed("cannot resolve the host name " + peer.address().host());
            ended();
            return;
        }
        ChannelFuture attempt =
                new Bootstrap()
                        .group(loop)
                        .channelFactory(channels)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.SO_KEEPALIVE, true)
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                Math.toIntExact(endpoint.config().connectTimeout().toMillis()))
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        join(channel);
                                    }
                                })
                        .connect(address);
        channel = Optional.of(attempt.channel());
        // Do not rely on the close future: it never completes for a channel that could not be
        // created, as when file descriptors run out.
        attempt.addListener(connected -> {
            if (connected.isSuccess()) {
                attempt.channel().closeFuture().addListener(_ -> ended());
            } else {
                loop.execute(() -> {
                    handler.failed(String.valueOf(connected.cause().getMessage()));
                    ended();
                });
            }
        });
    }

    private void join(Channel channel) {
        if (smallPackets) {
            boolean _ = channel.config().setOption(TCP_MAXSEG, SMALL_SEGMENT_BYTES);
        }
        endpoint.config()
                .tls()
                .ifPresent(tls ->
                        channel.pipeline().addLast(tls.connect(channel.alloc(), peer.address())));
        channel.pipeline()
                .addLast(
                        new LinkChannel<>(
                                channel,
                                Side.CONNECTING,
                                endpoint,
                                Optional.of(peer),
                                _ -> loop,
                                handler));
    }

    /** Schedules the next attempt after a link has closed or an attempt has failed. */
    private void ended() {
        channel = Optional.empty();
        if (!wanted || loop.isShuttingDown()) {
            return;
        }

        // If the attempt or link lasted longer than the longest backoff, attempts are already far
        // enough apart, so reset the backoff.
        if (System.nanoTime() - beganAtNanos > endpoint.config().maxBackoff().toNanos()) {
            backoff.reset();
        }
        var _ = loop.schedule(this::retry, backoff.next().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void retry() {
        if (wanted) {
            resolve();
        }
    }
}
