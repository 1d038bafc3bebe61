package io.ashlar.dataplane.nbd;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.front.InputBuffer;
import io.ashlar.dataplane.front.LoopChange;
import io.ashlar.dataplane.front.ServerClosing;
import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.dataplane.nbd.protocol.Handshake;
import io.ashlar.dataplane.nbd.protocol.HandshakeEffect;
import io.ashlar.dataplane.nbd.protocol.HandshakeInput;
import io.ashlar.dataplane.nbd.protocol.HandshakeReader;
import io.ashlar.dataplane.nbd.protocol.Session;
import io.ashlar.dataplane.nbd.protocol.SourceOffer;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.OwnerRequest;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SourceUser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a {@link Handshake} to its channel and the volume directory. Runs on the loop that
 * accepted the connection until a volume is attached. The channel then moves to the volume's loop,
 * where the final reply is sent and a {@link TransmissionHandler} takes over.
 */
final class HandshakeHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(HandshakeHandler.class);

    /**
     * The timeout for sending TLS close_notify. It is short, so that a dead connection closes
     * quickly.
     */
    private static final long CLOSE_NOTIFY_MILLIS = 200;

    /** How long a client has to read the last replies of a failed handshake. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Channel channel;
    private final TlsMode tls;
    private AccessRules.Client client;
    private AccessRules rules;
    private final ServerContext service;
    private final InputBuffer received = new InputBuffer();
    private final Timeout timer = new Timeout();
    private HandshakeReader reader;
    private Handshake handshake;
    private Optional<AttachedVolume> attached = Optional.empty();

    /**
     * Caches the exports that were listed to this client. Clients usually query every listed
     * export, and without the cache each query would go to the metadata group. The reference is
     * soft because many clients may each hold a long list.
     */
    private SoftReference<Map<String, ExportInfo>> listed = new SoftReference<>(Map.of());

    private boolean inputClosed;
    private boolean finished;

    HandshakeHandler(Channel channel, SocketAddress peer, TlsMode tls, ServerContext service) {
        this.channel = channel;
        this.service = service;
        this.tls = tls;
        this.rules = service.rules();
        this.client = new AccessRules.Client(peer, Optional.empty());
        NbdLimits limits = service.limits();
        this.reader = HandshakeReader.fromStart(limits.optionBytes());
        this.handshake = new Handshake(tls, this::access, limits.options());
        handshake.whenDenied(export -> service.rules().denied(client, export));
    }

    /**
     * Returns the client's access to an export. A snapshot has the same access rules as its volume,
     * but is never writable.
     */
    private Access access(String name) {
        Access access = rules.access(client, AccessRules.volume(name));
        return SnapshotName.of(name).isPresent() && access == Access.READ_WRITE
                ? Access.READ_ONLY
                : access;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        awaitClient();
        var _ = context.writeAndFlush(Unpooled.wrappedBuffer(Handshake.greeting()));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (finished) {
            ((ByteBuf) message).release();
            return;
        }
        if (channel instanceof EpollSocketChannel socket && socket.isOpen()) {
            // qemu sends an option's data only after its header is acknowledged, so a delayed ACK
            // would cost 40 ms for each option.
            socket.config().setTcpQuickAck(true);
        }
        received.add((ByteBuf) message);
        pump();
    }

    private void pump() {
        while (!finished && listening() && !received.isEmpty()) {
            reader.next(received.first()).ifPresent(this::apply);
        }
        if (inputClosed && !handshake.waiting() && received.isEmpty()) {
            close("the client closed its side of the connection");
        }
        if (!finished) {
            channel.config().setAutoRead(listening());
        }
    }

    /**
     * Returns whether to read the next option: the last one is answered, and the socket is
     * writable.
     */
    private boolean listening() {
        return !handshake.waiting() && channel.isWritable();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        channel.eventLoop().execute(this::pump);
    }

    private void apply(HandshakeInput input) {
        if (finished) {
            return;
        }
        if (input instanceof HandshakeInput.Listed(List<ExportInfo> exports)) {
            remember(exports);
        }
        List<HandshakeEffect> effects = handshake.apply(input);
        effects.forEach(this::perform);
        channel.flush();
    }

    private void perform(HandshakeEffect effect) {
        switch (effect) {
            case HandshakeEffect.Send(byte[] bytes) -> {
                var _ = channel.write(Unpooled.wrappedBuffer(bytes));
            }
            case HandshakeEffect.ListExports() -> {
                clientWaits();
                service.directory().list(answer(HandshakeInput.Listed::new));
            }
            case HandshakeEffect.FindExport(String name) -> {
                clientWaits();
                Reply<ExportInfo> found = answer(HandshakeInput.Found::new);
                if (handshake.sourceOffer().isPresent()) {
                    findSourceUser(handshake.sourceOffer().get(), found);
                } else if (handshake.endsLossReports()) {
                    service.directory().endLossReports(name, client.address(), found);
                } else {
                    find(name, found);
                }
            }
            case HandshakeEffect.AttachExport(String name) -> attach(name);
            case HandshakeEffect.Forward(OwnerRequest request) -> {
                clientWaits();
                service.directory()
                        .answer(request, client.address(), answer(HandshakeInput.Answered::new));
            }
            case HandshakeEffect.StartTls() -> startTls();
            case HandshakeEffect.BeginTransmission(Session session) -> transmit(session);
            case HandshakeEffect.Close(String reason) -> close(reason);
        }
    }

    private void remember(List<ExportInfo> exports) {
        Map<String, ExportInfo> byName = HashMap.newHashMap(exports.size());
        exports.forEach(export -> byName.put(export.name(), export));
        listed = new SoftReference<>(byName);
    }

    private void find(String name, Reply<ExportInfo> reply) {
        Optional.ofNullable(listed.get())
                .map(exports -> exports.get(name))
                .ifPresentOrElse(reply::done, () -> service.directory().find(name, reply));
    }

    private <T> Reply<T> answer(Function<T, HandshakeInput> input) {
        return Reply.of(result -> answered(input.apply(result)), this::failed);
    }

    private void failed(ErrorCode code, String message) {
        answered(new HandshakeInput.Failed(code, message));
    }

    private void answered(HandshakeInput input) {
        channel.eventLoop()
                .execute(() -> {
                    awaitClient();
                    apply(input);
                    pump();
                });
    }

    private void attach(String name) {
        clientWaits();
        Consumer<AttachedVolume> move = volume -> channel.eventLoop().execute(() -> moveTo(volume));
        if (access(name) == Access.READ_WRITE) {
            service.directory().attachWriter(name, client.address(), Reply.of(move, this::failed));
        } else {
            service.directory().attach(name, Reply.of(move, this::failed));
        }
    }

    private void moveTo(AttachedVolume volume) {
        timer.cancel();
        if (finished) {
            volume.loop().execute(volume::detach);
        } else {
            LoopChange.move(channel, volume.loop(), () -> arrived(volume), volume::detach);
        }
    }

    private void arrived(AttachedVolume volume) {
        if (finished) {
            volume.detach();
            return;
        }
        attached = Optional.of(volume);
        if (handshake.isNewClient()) {
            volume.declareNew();
        }
        apply(new HandshakeInput.Attached(volume.info()));
    }

    private void transmit(Session session) {
        AttachedVolume volume = attached.orElseThrow();
        attached = Optional.empty();
        finished = true;
        TransmissionHandler next =
                new TransmissionHandler(channel, client, rules, session, volume, received, service);
        channel.pipeline().replace(this, "transmission", next);
        next.start(inputClosed);
    }

    private void findSourceUser(SourceOffer offer, Reply<?> refusal) {
        Consumer<SourceUser> move =
                user -> {
                    timer.cancel();
                    if (!finished) {
                        LoopChange.move(channel, user.loop(), () -> handOver(user), () -> {});
                    }
                };
        service.directory()
                .findSourceUser(
                        offer.volume(),
                        offer.token(),
                        Reply.then(
                                user -> channel.eventLoop().execute(() -> move.accept(user)),
                                refusal));
    }

    private void handOver(SourceUser user) {
        if (!finished) {
            apply(new HandshakeInput.Found(new ExportInfo("", 0)));
            finished = true;
            received.release();
            SourceHandler next = new SourceHandler(channel);
            channel.pipeline().replace(this, "source", next);
            next.start();
            user.connected(next);
        }
    }

    private void startTls() {
        if (!received.isEmpty()) {
            // These bytes arrived in plain text, and must not be mistaken for data protected by
            // TLS.
            close("data between STARTTLS and TLS");
            return;
        }
        channel.flush();
        SslHandler ssl = service.tls().orElseThrow().newHandler(channel.alloc());
        ssl.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
        if (tls == TlsMode.MUTUAL) {
            ssl.engine().setNeedClientAuth(true);
        } else if (handshake.isClusterProcess() && !ssl.engine().getNeedClientAuth()) {
            ssl.engine().setWantClientAuth(true);
        }
        channel.pipeline().addFirst("tls", ssl);
    }

    /** Returns the client's verified certificate chain, which is empty if it sent none. */
    private List<X509Certificate> clientCertificates() {
        try {
            SSLSession session = channel.pipeline().get(SslHandler.class).engine().getSession();
            return Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException e) {
            return List.of();
        }
    }

    private void tlsStarted() {
        List<X509Certificate> chain = clientCertificates();
        if (!chain.isEmpty()) {
            client = new AccessRules.Client(client.address(), Optional.of(chain.getFirst()));
            rules = rules.forCertificate(chain, handshake.isClusterProcess());
        }
        reader = HandshakeReader.fromOption(service.limits().optionBytes());
        handshake = handshake.encrypted(this::access);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        switch (event) {
            case ServerClosing _ -> apply(new HandshakeInput.ShuttingDown());
            case ChannelInputShutdownEvent _ -> {
                inputClosed = true; // the client may still be waiting for replies
                startTimer();
                pump();
            }
            case SslHandshakeCompletionEvent tlsDone -> {
                if (tlsDone.isSuccess()) {
                    tlsStarted();
                } else {
                    close("TLS failed: " + Reason.of(tlsDone.cause()));
                }
            }
            default -> context.fireUserEventTriggered(event);
        }
    }

    /**
     * Starts the timeout for the client's next option. The timeout restarts after each answer from
     * the volume directory, because a client may query a long list of volumes over a slow network.
     */
    private void awaitClient() {
        if (finished) {
            return;
        }
        service.gate().enter(channel);
        startTimer();
    }

    private void startTimer() {
        timer.start(channel.eventLoop(), service.limits().handshakeTime(), this::timedOut);
    }

    private void timedOut() {
        if (!finished) {
            close("the handshake took too long");
            forceClose();
        }
    }

    /** Closes the channel without waiting for the client to read its replies. */
    private void forceClose() {
        var _ = channel.close();
    }

    /**
     * Stops the timeout while the server is working, unless the client has half-closed and may be
     * gone.
     */
    private void clientWaits() {
        service.gate().leave(channel);
        if (inputClosed) {
            startTimer();
        } else {
            timer.cancel();
        }
    }

    private void close(String reason) {
        if (!finished) {
            LOG.debug("{} is closed: {}", channel, reason);
            finished = true;
            service.gate().leave(channel);
            timer.cancel();
            attached.ifPresent(AttachedVolume::detach);
            received.release();
            channel.config().setAutoRead(false);
            var _ =
                    channel.eventLoop()
                            .schedule(
                                    this::forceClose,
                                    CLOSE_TIMEOUT.toNanos(),
                                    TimeUnit.NANOSECONDS);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!finished) {
            close("the client is gone");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause.getCause() instanceof IOException) {
            LOG.debug("{} broke: {}", channel, cause.getMessage());
        } else {
            LOG.error("{} is closed after an unexpected failure", channel, cause);
        }
        close("failure");
    }
}
