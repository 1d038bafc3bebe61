package io.ashlar.ops.api.http;

import io.ashlar.common.config.ChainWithAuthority;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.net.TlsProvider;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;

/** Listens for HTTP or HTTPS on one event loop, and handles each request on a virtual thread. */
public final class HttpListener implements AutoCloseable {

    private static final Duration DRAIN_TIME = Duration.ofSeconds(2);

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("api"), NioIoHandler.newFactory());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Optional<SslContext> tls;
    private final HttpLimits limits;
    private final BiConsumer<Request, Responder> handler;
    private final ConnectionTable table;
    private final Channel listener;
    private final HostPort address;

    /**
     * Starts listening.
     *
     * @param handler answers a request; it may block
     * @throws StorageException {@code INVALID} if the address is not loopback and there is no
     *     certificate; {@code IN_USE} if the address cannot be bound
     */
    public HttpListener(
            HostPort listen,
            Optional<ServerCertificate> certificate,
            HttpLimits limits,
            BiConsumer<Request, Responder> handler) {
        this(listen, certificate, Optional.empty(), limits, handler);
    }

    /** Also sends the cluster's authority with a certificate that it has signed. */
    public HttpListener(
            HostPort listen,
            Optional<ServerCertificate> certificate,
            Optional<TlsFiles> cluster,
            HttpLimits limits,
            BiConsumer<Request, Responder> handler) {
        this(
                requireSecure(listen, certificate.isPresent()),
                certificate.map(own -> context(own, cluster)),
                handler,
                limits);
    }

    private HttpListener(
            HostPort listen,
            Optional<SslContext> tls,
            BiConsumer<Request, Responder> handler,
            HttpLimits limits) {
        this.tls = tls;
        this.limits = limits;
        this.handler = handler;
        this.table = new ConnectionTable(limits.connections());
        try {

            this.listener = bind(listen);
        } catch (StorageException e) {
            var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw e;
        }
        this.address =
                new HostPort(
                        listen.host(), ((InetSocketAddress) listener.localAddress()).getPort());
    }

    /** Listens for plain HTTP on any address, for a handler that takes no token. */
    public static HttpListener anonymous(HostPort listen, BiConsumer<Request, Responder> handler) {
        return new HttpListener(listen, Optional.empty(), handler, HttpLimits.DEFAULT);
    }

    private static HostPort requireSecure(HostPort listen, boolean https) {
        refusal(listen, https)
                .ifPresent(reason -> {
                    throw new StorageException(ErrorCode.INVALID, reason);
                });
        return listen;
    }

    private static SslContext context(ServerCertificate certificate, Optional<TlsFiles> cluster) {
        X509ExtendedKeyManager keys =
                cluster.isPresent()
                        ? new ChainWithAuthority(
                                certificate.keyManager(), cluster.get().directory())
                        : certificate.keyManager();
        try {
            return SslContextBuilder.forServer(keys)
                    .protocols("TLSv1.3", "TLSv1.2")
                    .sslProvider(TlsProvider.of(certificate.keyManager()))
                    .sessionCacheSize(1024)
                    .build();
        } catch (SSLException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "cannot use " + certificate + ": " + Reason.of(e), e);
        }
    }

    /** Returns the reason why a listener must not use this address, if there is one. */
    public static Optional<String> refusal(HostPort listen, boolean https) {
        return https || listen.resolvesToLoopback()
                ? Optional.empty()
                : Optional.of(
                        "tokens would cross the network to %s unencrypted: add --https-certificate and --https-key, or listen on 127.0.0.1"
                                .formatted(listen));
    }

    private Channel bind(HostPort listen) {

        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel);
                                    }
                                })
                        .bind(listen.resolve())
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "cannot listen on %s (%s): give --listen another address"
                            .formatted(listen, Reason.of(bound.cause())),
                    bound.cause());
        }
        return bound.channel();
    }

    private void accept(Channel channel) {
        HttpConnection connection = new HttpConnection(channel, limits, table, threads, handler);
        tls.ifPresent(context -> {
            SslHandler ssl = context.newHandler(channel.alloc());
            ssl.setHandshakeTimeoutMillis(limits.requestTime().toMillis());
            channel.pipeline().addLast(ssl);
        });
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext context, Object bytes) {
                                connection.bytesArrived();
                                context.fireChannelRead(bytes);
                            }
                        },
                        new HttpServerCodec(
                                new HttpDecoderConfig()
                                        .setMaxInitialLineLength(limits.headerBytes())
                                        .setMaxHeaderSize(limits.headerBytes())),
                        connection);
    }

    /** The address with the port that is bound. */
    public HostPort address() {
        return address;
    }

    /** The base URL, without a final slash. */
    public String url() {
        return (tls.isPresent() ? "https://" : "http://") + address;
    }

    /** The number of open connections. */
    public int connections() {
        return table.size();
    }

    /** Stops listening, gives the requests in flight two seconds, and closes all connections. */
    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        threads.shutdown();
        try {
            boolean _ = threads.awaitTermination(DRAIN_TIME.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
