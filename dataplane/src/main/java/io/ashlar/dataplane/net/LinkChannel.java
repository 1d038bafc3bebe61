package io.ashlar.dataplane.net;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.time.Durations;
import io.ashlar.dataplane.loop.Buffers;
import io.ashlar.dataplane.net.wire.BodyReader;
import io.ashlar.dataplane.net.wire.FrameHeader;
import io.ashlar.dataplane.net.wire.FrameReader;
import io.ashlar.dataplane.net.wire.FrameType;
import io.ashlar.dataplane.net.wire.FrameWriter;
import io.ashlar.dataplane.net.wire.Hello;
import io.ashlar.dataplane.net.wire.Refusal;
import io.ashlar.dataplane.net.wire.WireCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler of one connection between servers. It performs the hello exchange, and then
 * carries messages and heartbeats. Runs on the channel's event loop; an accepted channel moves to
 * its shard's loop after the hello.
 *
 * <p>It owns the frame reader and the send queue, and delivers the {@link LinkHandler} events in
 * order. Invalid input closes this connection and affects nothing else.
 */
final class LinkChannel<S, R> extends ChannelInboundHandlerAdapter implements FrameReader.Sink {

    private static final Logger LOG = LoggerFactory.getLogger(LinkChannel.class);

    private static final int HELLO_CHECKS = 5;

    private final Channel channel;
    private final Side<S, R> side;
    private final Endpoint endpoint;
    private final Optional<PeerTarget> called;
    private final IntFunction<EventLoop> home;
    private final LinkHandler<S, R> handler;
    private final Outbox outbox;
    private final FrameWriter writer = new FrameWriter(Hello.FRAME_VERSION);
    private final FrameReader reader = new FrameReader(Hello.FRAME_VERSION);

    private Optional<OpenLink<S>> link = Optional.empty();
    private boolean open = true;
    private boolean moving;
    private boolean isProbe;

    /** True after this side has sent WELCOME and before the next frame, which may be a REFUSAL. */
    private boolean mayBeRefused;

    private String reason = "closed by the peer";
    private final Heartbeat heartbeat;
    private int framesRead;
    private long bytesRead;

    /**
     * Creates the handler of an outgoing or accepted channel.
     *
     * @param called the server that this side connected to; empty for an accepted channel
     * @param home a function that chooses the event loop for an accepted link, given the shard
     *     number in the hello
     */
    LinkChannel(
            Channel channel,
            Side<S, R> side,
            Endpoint endpoint,
            Optional<PeerTarget> called,
            IntFunction<EventLoop> home,
            LinkHandler<S, R> handler) {
        this.channel = channel;
        this.side = side;
        this.endpoint = endpoint;
        this.called = called;
        this.home = home;
        this.handler = handler;
        Buffers.useForLink(channel);
        boolean mayIdle = called.filter(peer -> peer.shard() != PeerTarget.PROBE).isPresent();
        heartbeat =
                new Heartbeat(silenceTimeout(endpoint.config()), mayIdle, this::ping, this::silent);
        // On a slow network a PING may queue behind megabytes, so send progress also counts as a
        // sign of life.
        outbox =
                new Outbox(
                        channel,
                        endpoint.config().maxOutboundBytes(),
                        endpoint.metrics(),
                        heartbeat::heard);
    }

    /**
     * Returns the heartbeat timeout. The accepting side waits twice as long, so that the connecting
     * side, which has to reconnect, detects a failure first.
     */
    private Duration silenceTimeout(LinkConfig config) {
        return called.isPresent() ? config.silence() : Durations.times(config.silence(), 2, 1);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        called.ifPresent(peer ->
                sendHello(FrameType.HELLO, Hello.of(endpoint.self(), peer.server(), peer.shard())));
        called.ifPresent(_ -> handler.connected());
        awaitHello(HELLO_CHECKS);
    }

    /**
     * Waits for the hello. The timeout is split into several timers, so that a long stall of this
     * loop uses up only one of them.
     */
    private void awaitHello(int checksLeft) {
        var _ =
                channel.eventLoop()
                        .schedule(
                                () -> checkGreeted(checksLeft - 1),
                                endpoint.config().helloTimeout().toNanos() / HELLO_CHECKS,
                                TimeUnit.NANOSECONDS);
    }

    private void checkGreeted(int checksLeft) {
        if (!channel.eventLoop().inEventLoop()) {
            channel.eventLoop().execute(() -> checkGreeted(checksLeft)); // the loop has changed
        } else if (open && link.isEmpty()) {
            if (checksLeft > 0) {
                awaitHello(checksLeft);
            } else {
                refuse(
                        new StorageException(
                                ErrorCode.UNAVAILABLE,
                                "the remote server did not send its hello in time"));
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object msg) {
        ByteBuf in = (ByteBuf) msg;
        try {
            heartbeat.heard();
            bytesRead += in.readableBytes();
            reader.read(in, this);
            if (moving && in.isReadable()) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "the connecting server sent data before WELCOME; it may have timed out");
            }
        } catch (StorageException e) {
            refuse(e);
        } finally {
            in.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (open && bytesRead > 0 && link.isPresent()) {
            handler.heard(link.get());
        }
        endpoint.metrics().received(framesRead, bytesRead, isProbe);
        framesRead = 0;
        bytesRead = 0;
    }

    @Override
    public boolean reading() {
        return open && !moving;
    }

    @Override
    public void admit(FrameHeader header) {
        FrameType type = header.type();
        boolean lateRefusal = mayBeRefused && type == FrameType.REFUSAL;
        mayBeRefused = false;
        boolean expected =
                (link.isPresent() && !lateRefusal)
                        ? side.messages().test(type) || type == side.beat()
                        : (type == side.greeting() || type == FrameType.REFUSAL)
                                && header.bodyBytes() <= Hello.MAX_BYTES
                                && header.payloadBytes() == 0;
        if (!expected) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "unexpected " + type + (link.isPresent() ? "" : " before hello"));
        }
    }

    @Override
    public void frame(FrameHeader header, BodyReader body) {
        framesRead++;
        if (header.type() == side.beat()) {
            heartbeatReceived(WireCodec.decode(header, body, (frame, _) -> frame.type()));
        } else if (header.type() == FrameType.REFUSAL) {
            refused(WireCodec.decode(header, body, Refusal::decode));
        } else if (link.isPresent()) {
            handler.received(link.get(), side.decode(header, body));
        } else {
            greeted(WireCodec.decode(header, body, Hello::decode));
        }
    }

    /** Answers a PING immediately. */
    private void heartbeatReceived(FrameType frame) {
        if (frame == FrameType.PING) {
            sendHeartbeat(FrameType.PONG);
        } else {
            link.ifPresent(handler::ponged);
        }
    }

    /** Flushes immediately: on a busy loop, the normal flush runs after all queued tasks. */
    private void sendHeartbeat(FrameType type) {
        writer.begin(type, 0, 0, 0, 0);
        outbox.add(writer);
        outbox.flushUnlessBusy();
    }

    private void refused(Refusal refusal) {
        endpoint.metrics().refused(channel.remoteAddress(), refusal.code(), refusal.message());
        close("refused by the peer: " + refusal.message());
    }

    private void greeted(Hello theirs) {
        theirs.check(endpoint.self());
        called.ifPresent(peer -> checkIdentity(theirs, peer.server()));
        EventLoop loop = called.isPresent() ? channel.eventLoop() : home.apply(theirs.shard());
        if (loop.inEventLoop()) {
            welcome(theirs);
        } else {
            moveTo(loop, theirs);
        }
    }

    /**
     * Moves the channel to the loop that handles its messages, to avoid a thread handoff for each.
     */
    private void moveTo(EventLoop loop, Hello theirs) {
        moving = true;
        channel.config().setAutoRead(false);
        channel.deregister()
                .addListener(_ ->
                        loop.register(channel)
                                .addListener(moved -> {
                                    moving = false;
                                    if (!moved.isSuccess()) {
                                        close("the link's loop is closed");
                                    } else if (open) {
                                        welcome(theirs);
                                        channel.config().setAutoRead(true);
                                    }
                                }));
    }

    private void welcome(Hello theirs) {
        if (called.isEmpty()) {
            sendHello(
                    FrameType.WELCOME,
                    Hello.of(endpoint.self(), theirs.from().server(), theirs.shard()));
            mayBeRefused = true;
        }
        reader.expect(WireCodec.VERSION);
        writer.use(WireCodec.VERSION);
        OpenLink<S> up = new OpenLink<>(this, channel, theirs);
        link = Optional.of(up);
        isProbe = theirs.shard() == PeerTarget.PROBE;
        heartbeat.start(channel.eventLoop());
        endpoint.metrics().linkUp();
        handler.up(up);
    }

    private static void checkIdentity(Hello theirs, ServerId called) {
        ServerId answered = theirs.from().server();
        if (!answered.equals(called)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND, "server " + answered + " answered for " + called);
        }
    }

    private void sendHello(FrameType type, Hello hello) {
        hello.encode(type, writer);
        outbox.add(writer);
        outbox.flushUnlessBusy();
    }

    void send(S message) {
        if (!channel.eventLoop().inEventLoop()) {
            throw new IllegalStateException("a link is used on its event loop only");
        }
        if (!open) {
            return;
        }
        side.encoder().accept(message, writer);
        heartbeat.used(/* routine= */ writer.type() == FrameType.ASK);
        if (!outbox.add(writer)) {
            endpoint.metrics().overflowed();
            close(
                    "more than "
                            + endpoint.config().maxOutboundBytes()
                            + " bytes are queued for sending");
        }
    }

    void close(String why) {
        if (open) {
            open = false;
            reason = why;
            var _ = channel.close();
        }
    }

    /** Closes the connection after invalid input. During the hello, it first sends the reason. */
    private void refuse(StorageException e) {
        if (!open) {
            return;
        }
        String why = String.valueOf(e.getMessage());
        endpoint.metrics().refused(channel.remoteAddress(), e.code(), why);
        if (link.isPresent()) {
            close(why);
            return;
        }
        open = false;
        reason = why;
        new Refusal(e.code(), why).encode(writer);
        outbox.add(writer);
        outbox.flush();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        open = false;
        heartbeat.stop();
        outbox.release();
        link.ifPresent(up -> {
            endpoint.metrics().linkDown();
            handler.down(up, reason);
        });
        if (link.isEmpty() && called.isPresent()) {
            handler.failed(reason);
        }
    }

    /** Closes the link after an I/O error or an exception from its handler. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Optional<String> tls = tlsFailure(cause);
        if (tls.isPresent()) {
            if (open) {
                endpoint.metrics()
                        .refused(channel.remoteAddress(), ErrorCode.UNAVAILABLE, tls.get());
            }
        } else if (!(cause instanceof IOException)) {
            LOG.error("link with {} closed by a failure in its handler", this, cause);
        }
        close(tls.orElseGet(() -> describe(cause)));
    }

    /** Strips the system call and error number that Netty puts before the message. */
    private static String describe(Throwable failure) {
        return failure instanceof IOException
                ? String.valueOf(failure.getMessage()).replaceFirst(".*error\\(-\\d+\\): ", "")
                : failure.toString();
    }

    /** Returns the TLS error, if any, which the decoder wraps in its own exception. */
    private static Optional<String> tlsFailure(Throwable failure) {
        for (Throwable next = failure; next != null; next = next.getCause()) {
            if (next instanceof SSLException) {
                return Optional.of("TLS: " + Reason.of(next));
            }
        }
        return Optional.empty();
    }

    /** Only the connecting side sends PINGs. */
    private void ping() {
        if (open && called.isPresent()) {
            link.ifPresent(handler::pinging);
            sendHeartbeat(FrameType.PING);
        }
    }

    private void silent(Duration since) {
        endpoint.metrics().silent();
        close("nothing received for " + since.toMillis() + " ms");
    }

    @Override
    public String toString() {
        return link.map(OpenLink::toString).orElseGet(() -> channel.remoteAddress() + "");
    }
}
