package io.ashlar.dataplane.front;

import io.ashlar.common.config.ListenFailure;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.dataplane.loop.Buffers;
import io.ashlar.dataplane.loop.Transport;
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
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The listening sockets of one front end, and the connections that they accepted. {@link #listen}
 * and {@link #close} must be called by one thread that is not an event loop.
 */
public final class Listeners implements AutoCloseable {

    /** A listening socket and its address, including the port that was actually bound. */
    private record Listening(SocketAddress address, Channel channel) {}

    private static final int BACKLOG = 1024;

    /** The TCP keep-alive interval. A front end may give a client up before the kernel does. */
    private static final int PROBE_SECONDS = 1;

    private static final int MAX_PROBES = 127;
    private static final WriteBufferWaterMark UNSENT =
            new WriteBufferWaterMark(256 << 10, 512 << 10);
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final EventLoopGroup loops;
    private final int maxConnections;
    private final ConnectionMetrics metrics;
    private final ChannelGroup connections =
            new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final List<Listening> listening = new ArrayList<>();

    /** Creates an empty set. Connections beyond {@code maxConnections} are closed at once. */
    public Listeners(EventLoopGroup loops, int maxConnections, ConnectionMetrics metrics) {
        this.loops = loops;
        this.maxConnections = maxConnections;
        this.metrics = metrics;
    }

    /**
     * Listens on a TCP address or a unix socket.
     *
     * @param accepted sets up each new connection, on its loop
     * @throws StorageException if the address cannot be bound; the other sockets are then closed
     */
    public void listen(SocketAddress address, Consumer<Channel> accepted) {
        try {
            listening.add(bind(address, accepted));
        } catch (IOException e) {
            close();
            throw new StorageException(ErrorCode.IO, ListenFailure.text(address, e), e);
        }
    }

    /** Returns the bound addresses, in the order of the calls to {@link #listen}. */
    public List<SocketAddress> addresses() {
        return listening.stream().map(Listening::address).toList();
    }

    private Listening bind(SocketAddress address, Consumer<Channel> accepted) throws IOException {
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
                        .childHandler(new Accept(accepted));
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
        if (address instanceof UnixDomainSocketAddress unix) {
            try {
                PrivateFiles.restrictSocket(unix.getPath());
            } catch (IOException e) {
                channel.close().awaitUninterruptibly();
                throw e;
            }
        }
        return new Listening(
                address instanceof UnixDomainSocketAddress ? address : channel.localAddress(),
                channel);
    }

    /** Sets up an accepted connection. */
    private final class Accept extends ChannelInitializer<Channel> {
        private final Consumer<Channel> accepted;

        Accept(Consumer<Channel> accepted) {
            this.accepted = accepted;
        }

        @Override
        protected void initChannel(Channel channel) {
            Buffers.useForClient(channel);
            if (connections.size() >= maxConnections) {
                metrics.dropped().mark();
                var _ = channel.close();
            } else if (connections.add(channel)) {
                metrics.open().inc();
                channel.closeFuture().addListener(_ -> metrics.open().dec());
                accepted.accept(channel);
            }
        }
    }

    /** Passes a user event to the handlers of every connection. Thread-safe. */
    public void broadcast(Object event) {
        for (Channel channel : connections) {
            channel.pipeline().fireUserEventTriggered(event);
        }
    }

    /**
     * Stops accepting, sends {@link ServerClosing} to the connections, waits up to 5 s for them to
     * close, and closes the rest.
     */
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
}
