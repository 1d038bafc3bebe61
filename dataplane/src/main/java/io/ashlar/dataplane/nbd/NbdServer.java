package io.ashlar.dataplane.nbd;

import io.ashlar.common.config.ListenFailure;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.loop.Buffers;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.volume.VolumeActivity;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Serves volumes to NBD clients on TCP addresses and unix sockets. {@link #start} and {@link
 * #close} must be called once each, by one thread that is not an event loop. All other work runs on
 * the event loops that are passed to the constructor.
 */
public final class NbdServer implements AutoCloseable {

    /** A listening socket and its address, including the port that was actually bound. */
    private record Listening(SocketAddress address, Channel channel) {}

    private static final int BACKLOG = 1024;

    /** The TCP keep-alive interval. {@link ClientSocket} decides when a client has timed out. */
    private static final int PROBE_SECONDS = 1;

    private static final int MAX_PROBES = 127;
    private static final WriteBufferWaterMark UNSENT =
            new WriteBufferWaterMark(256 << 10, 512 << 10);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final EventLoopGroup loops;
    private final ServerContext service;
    private final ChannelGroup connections =
            new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final List<Listening> listening = new ArrayList<>();

    /**
     * Creates a server that does not listen yet.
     *
     * @param loops the event loops on which the volumes run
     * @param tls the context for listeners that offer TLS; it decides whether client certificates
     *     are requested
     */
    public NbdServer(
            EventLoopGroup loops,
            VolumeDirectory directory,
            AccessRules rules,
            Optional<SslContext> tls,
            NbdLimits limits,
            Metrics metrics) {
        this(loops, directory, rules, tls, limits, metrics, new VolumeActivity());
    }

    /**
     * Creates a server that does not listen yet, and that also limits a volume for the sake of the
     * volumes that other components report to {@code activity}.
     */
    public NbdServer(
            EventLoopGroup loops,
            VolumeDirectory directory,
            AccessRules rules,
            Optional<SslContext> tls,
            NbdLimits limits,
            Metrics metrics,
            VolumeActivity activity) {
        this(
                loops,
                ServerContext.of(
                        directory,
                        rules,
                        tls,
                        limits,
                        new NbdMetrics(metrics),
                        VolumeLoads.standard(activity)));
    }

    NbdServer(EventLoopGroup loops, ServerContext service) {
        this.loops = loops;
        this.service = service;
        service.rules().onChange(() -> broadcast(DisconnectRequest.FORBIDDEN));
    }

    /**
     * Listens on all addresses, or on none.
     *
     * @throws StorageException naming the address that cannot be bound
     */
    public void start(List<NbdListener> listeners) {
        for (NbdListener listener : listeners) {
            if (listener.tls() != TlsMode.OFF && service.tls().isEmpty()) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "TLS is enabled on " + listener.address() + " but no certificate is given");
            }
        }
        for (NbdListener listener : listeners) {
            try {
                listening.add(listen(listener));
            } catch (IOException e) {
                close();
                throw new StorageException(
                        ErrorCode.IO, ListenFailure.text(listener.address(), e), e);
            }
        }
    }

    /** Returns the bound addresses, in the order given to {@link #start}. */
    public List<SocketAddress> addresses() {
        return listening.stream().map(Listening::address).toList();
    }

    private Listening listen(NbdListener listener) throws IOException {
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(loops)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        // Accept the whole backlog at once, or clients would time out on a busy
                        // loop.
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new ServerChannelRecvByteBufAllocator()
                                        .respectMaybeMoreData(false)
                                        .maxMessagesPerRead(BACKLOG))
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT)
                        .childHandler(new Accept(listener));
        SocketAddress address = listener.address();
        Transport transport = Transport.of(loops);
        bootstrap.channel(transport.listening(address));
        if (address instanceof UnixDomainSocketAddress unix) {
            StaleSocket.makeWay(unix);
        } else {
            bootstrap
                    .option(ChannelOption.SO_REUSEADDR, true)
                    .childOption(ChannelOption.TCP_NODELAY, true)
                    .childOption(ChannelOption.SO_KEEPALIVE, true);
            if (transport == Transport.EPOLL) {
                bootstrap
                        .childOption(EpollChannelOption.TCP_KEEPIDLE, PROBE_SECONDS)
                        .childOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_SECONDS)
                        .childOption(EpollChannelOption.TCP_KEEPCNT, MAX_PROBES);
            }
        }
        ChannelFuture bound = bootstrap.bind(transport.address(address)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        Channel channel = bound.channel();
        return new Listening(
                address instanceof UnixDomainSocketAddress ? address : channel.localAddress(),
                channel);
    }

    /** Sets up an accepted connection. */
    private final class Accept extends ChannelInitializer<Channel> {

        private final NbdListener listener;

        Accept(NbdListener listener) {
            this.listener = listener;
        }

        @Override
        protected void initChannel(Channel channel) {
            Buffers.useForClient(channel);
            if (connections.size() >= service.limits().connections()) {
                service.metrics().dropped();
                var _ = channel.close();
                return;
            }
            if (!connections.add(channel)) {
                return;
            }
            service.metrics().connections().inc();
            channel.closeFuture().addListener(_ -> service.metrics().connections().dec());
            SocketAddress peer =
                    Optional.ofNullable(channel.remoteAddress()).orElse(listener.address());
            channel.pipeline()
                    .addLast(
                            "handshake",
                            new HandshakeHandler(channel, peer, listener.tls(), service));
        }
    }

    /**
     * Closes the connections to a volume once their requests in flight are answered, so that
     * clients reconnect and learn its current size.
     */
    public void reconnect(VolumeId volume) {
        broadcast(new DisconnectRequest("the client must reconnect", one -> one.serves(volume)));
    }

    private void broadcast(Object event) {
        for (Channel channel : connections) {
            channel.pipeline().fireUserEventTriggered(event);
        }
    }

    /** Stops accepting, waits up to 5 s for requests in flight, and closes all connections. */
    @Override
    public void close() {
        for (Listening one : listening) {
            one.channel().close().awaitUninterruptibly();
            if (one.address() instanceof UnixDomainSocketAddress unix) {
                StaleSocket.remove(unix);
            }
        }
        listening.clear();
        broadcast(ServerClosing.NOW);
        connections
                .newCloseFuture()
                .awaitUninterruptibly(DRAIN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        connections.close().awaitUninterruptibly();
    }

    /** Returns the cumulative client I/O through this server, by volume name. */
    public Map<String, ClientTotals> totals() {
        return service.metrics().totals();
    }
}
