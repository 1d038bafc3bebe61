package io.ashlar.dataplane.nvme;

import io.ashlar.common.psk.TlsRecords;
import io.ashlar.dataplane.front.ConnectionMetrics;
import io.ashlar.dataplane.front.InputBuffer;
import io.ashlar.dataplane.front.ServerClosing;
import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nvme.auth.HostProof;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import io.ashlar.dataplane.nvme.auth.TargetHandshake;
import io.ashlar.dataplane.nvme.auth.TlsPolicy;
import io.ashlar.dataplane.nvme.protocol.AuthenticationCommands;
import io.ashlar.dataplane.nvme.protocol.Command;
import io.ashlar.dataplane.nvme.protocol.Completion;
import io.ashlar.dataplane.nvme.protocol.Framing;
import io.ashlar.dataplane.nvme.protocol.Pdu;
import io.ashlar.dataplane.nvme.protocol.QueuePair;
import io.ashlar.dataplane.nvme.protocol.Status;
import io.ashlar.dataplane.nvme.protocol.Violation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One TCP connection from a host, which carries one queue. It buffers the input, and passes it to
 * the handler of its current phase: first {@link QueueSetup}, then an {@link AdminQueue} or an
 * {@link IoQueue}. Runs on the channel's loop, which changes when the queue's volume is known.
 */
final class HostConnection extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(HostConnection.class);

    /** How long a host has to read the last PDU before its connection is closed. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final int SHORT_REPLY_BYTES = 64 << 10;

    /** Tells all connections that the keys of some host have changed. */
    enum KeysChanged {
        EVENT
    }

    /** The handler of a phase. */
    interface Phase {

        /** There may be new input. */
        void received();

        /** Netty has finished reading, or the socket accepts data again. */
        void mayFlush();

        /** Returns whether a part of a PDU may still be queued, so that no other can be sent. */
        default boolean isSending() {
            return false;
        }

        /** The connection is closed or closing. Called once. */
        void closed();
    }

    private final Channel channel;
    private final SocketAddress address;
    private final ConnectionMetrics metrics;
    private final HostSecrets secrets;
    private final Duration rejectionTime;
    private final Semaphore longReplyBytes;
    private final Timeout rejection = new Timeout();
    private final InputBuffer input = new InputBuffer();
    private final QueuePair queue = new QueuePair();
    private Optional<Phase> phase = Optional.empty();
    private AuthenticationCommands authentication = new AuthenticationCommands(Optional.empty());
    private Optional<TargetTls> tls = Optional.empty();
    private HostProof proof = HostProof.NONE;
    private long receivedBytes;
    private boolean closed;
    private boolean dropped;

    private HostConnection(Channel channel, TargetContext context) {
        this.channel = channel;
        this.address = Optional.ofNullable(channel.remoteAddress()).orElse(channel.localAddress());
        this.secrets = context.secrets();
        this.metrics = context.connections();
        this.longReplyBytes = context.longReplyBytes();
        this.rejectionTime = context.limits().challengeTime();
    }

    /** Takes over a new channel. */
    static void accept(Channel channel, TargetContext context) {
        HostConnection connection = new HostConnection(channel, context);
        channel.pipeline().addLast("nvme", connection);
        connection.enter(new QueueSetup(connection, context));
    }

    Channel channel() {
        return channel;
    }

    SocketAddress address() {
        return address;
    }

    QueuePair queue() {
        return queue;
    }

    AuthenticationCommands authentication() {
        return authentication;
    }

    /** Returns the key of the TLS handshake; empty for plain TCP. Call it after the first PDU. */
    Optional<TargetHandshake.Candidate> tlsKey() {
        return tls.map(TargetTls::proved);
    }

    HostProof proof() {
        return proof;
    }

    void authenticateWith(HostProof required) {
        proof = required;
        authentication = new AuthenticationCommands(required.exchange());
    }

    void dropIfRevoked() {
        if (proof.isRevoked()) {
            drop(
                    proof.authenticates()
                            ? "the host's key was removed"
                            : "the host must now use its key");
        }
    }

    /**
     * Calls {@link AuthenticationCommands#intercept} for a queue that is in service. A host whose
     * re-authentication has failed must not keep the queue by never fetching the failure message.
     */
    Optional<Completion> intercept(Command command) {
        Optional<Completion> completion = authentication.intercept(command);
        if (completion.isPresent() && authentication.rejected() && !rejection.running()) {
            rejection.start(
                    channel.eventLoop(),
                    rejectionTime,
                    () -> drop("the host failed to authenticate again"));
        }
        return completion;
    }

    long receivedBytes() {
        return receivedBytes;
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns whether the connection was closed because of a fault. */
    boolean wasDropped() {
        return dropped;
    }

    /** Begins a phase, which gets the input that is left. */
    void enter(Phase next) {
        phase = Optional.of(next);
        next.received();
        next.mayFlush();
    }

    /**
     * Returns the next PDU that a phase has to handle, or empty if there is none yet. A PDU that
     * ends the connection is handled here.
     */
    Optional<Pdu> next() {
        while (!closed && !input.isEmpty()) {
            Optional<Pdu> pdu = queue.next(input.first());
            switch (pdu.orElse(null)) {
                case null -> {}
                case Pdu.Initialize(Framing framing) -> write(queue.initialize(framing));
                case Pdu.Terminate(int error) -> drop("the host reported fatal error " + error);
                case Violation violation -> terminate(violation);
                case Command _, Pdu.Transferred _ -> {
                    return pdu;
                }
            }
        }
        return Optional.empty();
    }

    private void terminate(Violation violation) {
        if (phase.filter(Phase::isSending).isEmpty()) {
            write(violation.terminationRequest());
        }
        dropWhenSent(violation.message());
    }

    /**
     * Completes a command outside the I/O path, which has its own send queue. Any host may ask for
     * a long log page and never read it, so long replies share a budget until they are sent.
     */
    void complete(int commandId, Completion completion) {
        int bytes = completion.dataBytes();
        if (closed) {
            return;
        }
        if (bytes <= SHORT_REPLY_BYTES) {
            queue.complete(commandId, completion).forEach(this::write);
            channel.flush();
        } else if (longReplyBytes.tryAcquire(bytes)) {
            queue.complete(commandId, completion).forEach(this::write);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(_ -> longReplyBytes.release(bytes));
        } else {
            complete(commandId, Completion.of(Status.TRANSIENT_TRANSPORT_ERROR));
        }
    }

    private void write(byte[] bytes) {
        var _ = channel.write(Unpooled.wrappedBuffer(bytes), channel.voidPromise());
    }

    /** Starts or stops reading from the socket. */
    void reading(boolean wanted) {
        channel.config().setAutoRead(wanted && !closed);
    }

    /** Closes the connection because of a fault, once the host has been sent what is queued. */
    void dropWhenSent(String why) {
        if (!closed) {
            logDrop(why);
            closeWhenSent();
        }
    }

    /** Closes the connection once the host has been sent what is queued. */
    void closeWhenSent() {
        if (!closed) {
            end();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            Future<?> timeout =
                    channel.eventLoop()
                            .schedule(
                                    this::closeChannel,
                                    CLOSE_TIMEOUT.toNanos(),
                                    TimeUnit.NANOSECONDS);
            channel.closeFuture().addListener(_ -> timeout.cancel(false));
        }
    }

    /** Closes the connection at once because of a fault. */
    void drop(String why) {
        if (!closed) {
            logDrop(why);
            close();
        }
    }

    private void logDrop(String why) {
        LOG.info("the NVMe connection from {} is closed: {}", address, why);
        metrics.dropped().mark();
        dropped = true;
    }

    /** Closes the connection at once. None of its remaining commands is executed. */
    void close() {
        if (!closed) {
            end();
            closeChannel();
        }
    }

    private void closeChannel() {
        var _ = channel.close();
    }

    private void end() {
        if (!closed) {
            closed = true;
            rejection.cancel();
            input.release();
            phase.ifPresent(Phase::closed);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (closed) {
            bytes.release();
            return;
        }
        if (receivedBytes == 0
                && tls.isEmpty()
                && bytes.getByte(bytes.readerIndex()) == TlsRecords.HANDSHAKE) {
            startTls(bytes);
            return;
        }
        receivedBytes += bytes.readableBytes();
        input.add(bytes);
        phase.ifPresent(Phase::received);
    }

    private void startTls(ByteBuf first) {
        if (secrets.tls() == TlsPolicy.OFF) {
            first.release();
            drop("the host uses TLS, but this server has --nvme-tls off");
        } else {
            tls = Optional.of(new TargetTls(channel, secrets));
            channel.pipeline().addFirst("tls", tls.get()).fireChannelRead(first);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        mayFlush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        mayFlush();
    }

    private void mayFlush() {
        if (!closed) {
            phase.ifPresent(Phase::mayFlush);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ServerClosing || event instanceof ChannelInputShutdownEvent) {
            end();
            closeChannel();
        } else if (event instanceof KeysChanged && isInService()) {
            dropIfRevoked();
        }
    }

    /** During its setup, a connection may be between two loops. The setup checks the keys last. */
    private boolean isInService() {
        return channel.eventLoop().inEventLoop()
                && phase.filter(current -> !(current instanceof QueueSetup)).isPresent();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof SSLException) {
            drop(String.valueOf(cause.getMessage()));
        } else if (cause instanceof IOException) {
            LOG.debug("the NVMe connection from {} broke: {}", address, cause.getMessage());
        } else {
            LOG.error(
                    "the NVMe connection from {} is closed after an unexpected failure",
                    address,
                    cause);
        }
        end();
        closeChannel();
    }
}
