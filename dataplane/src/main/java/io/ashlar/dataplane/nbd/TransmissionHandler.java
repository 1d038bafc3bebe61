package io.ashlar.dataplane.nbd;

import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.front.ConnectionFlow;
import io.ashlar.dataplane.front.ConnectionMetrics;
import io.ashlar.dataplane.front.InputBuffer;
import io.ashlar.dataplane.front.ServerClosing;
import io.ashlar.dataplane.front.Window;
import io.ashlar.dataplane.loop.Wakefulness;
import io.ashlar.dataplane.nbd.protocol.Access;
import io.ashlar.dataplane.nbd.protocol.Session;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a {@link Transmission} to its channel, and detects clients that have disconnected. Runs
 * on the volume's loop.
 */
final class TransmissionHandler extends ChannelInboundHandlerAdapter
        implements ClientConnection, ConnectionFlow.Requests {

    private static final Logger LOG = LoggerFactory.getLogger(TransmissionHandler.class);

    private final Channel channel;
    private final AttachedVolume volume;
    private final InputBuffer input;
    private final ConnectionFlow flow;
    private final Window window;
    private final Transmission transmission;
    private final AccessRules.Client client;
    private final AccessRules rules;
    private final Session session;
    private final ConnectionMetrics metrics;
    private final Map<Channel, NbdServer.Attachment> attachments;
    private final ClientSocket socket;
    private final CloseProbe probe;
    private final Duration checkInterval;
    private final Wakefulness wakefulness;
    private final Runnable onWaking = this::wake;
    private Optional<Future<?>> socketCheck = Optional.empty();
    private Optional<UnprocessedRequests> unprocessed = Optional.empty();

    /** The resend that is waiting for buffer space or for the close probe. */
    private Optional<Runnable> resend = Optional.empty();

    private boolean inputClosed;
    private boolean detached;

    TransmissionHandler(
            Channel channel,
            AccessRules.Client client,
            AccessRules rules,
            Session session,
            AttachedVolume volume,
            InputBuffer input,
            ServerContext service) {
        this.channel = channel;
        this.volume = volume;
        this.input = input;
        this.client = client;
        this.rules = rules;
        this.session = session;
        this.metrics = service.connections();
        this.attachments = service.attachments();
        NbdLimits limits = service.limits();
        this.socket = new ClientSocket(channel, limits.silence());
        this.probe = new CloseProbe(volume.loop(), socket, this::beginReply, this::probed);
        this.checkInterval = ClientSocket.interval(limits.silence());
        this.wakefulness = service.wakefulness(volume.loop());
        this.flow =
                new ConnectionFlow(
                        channel, volume.info().name(), client.address(), service.resources(), this);
        this.window = flow.window();
        this.transmission =
                new Transmission(
                        session,
                        volume,
                        input,
                        window,
                        flow.share(),
                        flow.outbox(),
                        this,
                        service.metrics(),
                        flow.metrics());
    }

    boolean serves(VolumeId id) {
        return volume.info().id().equals(Optional.of(id));
    }

    /** Returns whether the current rules grant less access than the session has. */
    boolean isForbidden() {
        return rules.access(client, AccessRules.volume(session.export()))
                        .compareTo(session.access())
                < 0;
    }

    /**
     * Starts with the input that is already buffered.
     *
     * @param all whether the client has closed its side after that input
     */
    void start(boolean all) {
        volume.info()
                .id()
                .filter(_ -> !detached && SnapshotName.of(session.export()).isEmpty())
                .ifPresent(id ->
                        attachments.put(
                                channel,
                                new NbdServer.Attachment(
                                        id,
                                        client.address(),
                                        session.access() != Access.READ_WRITE)));
        volume.onLost(() -> drop("volume '" + volume.info().name() + "' is served elsewhere"));
        volume.onRollCall(this::leaveIfClosed);
        volume.onWritesWait(window::suspend);
        volume.onResend(this::resendIfPresent);
        volume.onRest(flow::throttle);
        wakefulness.onWaking(onWaking);
        socketCheck =
                Optional.of(
                        volume.loop()
                                .scheduleWithFixedDelay(
                                        this::checkSocket,
                                        checkInterval.toNanos(),
                                        checkInterval.toNanos(),
                                        TimeUnit.NANOSECONDS));
        disconnectIfAffected(
                DisconnectRequest.FORBIDDEN); // the rules may have changed since the handshake
        if (all) {
            inputClosed();
        }
        flow.pump();
    }

    private void disconnectIfAffected(DisconnectRequest request) {
        if (!transmission.ending() && request.appliesTo().test(this)) {
            LOG.info("{} is closed: {}", channel, request.why());
            transmission.end();
        }
    }

    private void checkSocket() {
        if (socket.unresponsive()) {
            abort("the client's machine no longer responds");
        } else if (socket.broken()) {
            abort("the connection is broken");
        } else {
            window.retrySuspend();
        }
    }

    /**
     * Runs after the event loop was paused. A client that has closed its side meanwhile may have
     * moved to another server. So none of its requests is executed until its remaining input shows
     * whether it sent NBD_CMD_DISC.
     */
    private void wake() {
        if (!inputClosed && !transmission.ending() && socket.closedByClient()) {
            transmission.hold();
        } else {
            probe.doubt(input);
        }
    }

    @Override
    public boolean present() {
        probe.ask();
        return probe.sure();
    }

    private void resendIfPresent(Runnable step) {
        resend = Optional.of(step);
        if (!window.resume()) {
            flow.watchForStalls();
        } else if (present()) {
            resend = Optional.empty();
            step.run();
        }
    }

    private void beginReply() {
        transmission.beginReply();
        flow.drain();
    }

    private void probed() {
        if (detached || !channel.isActive()) {
            detach();
        } else if (socket.broken()) {
            abort("the client disconnected with requests in flight");
        } else {
            resend.ifPresent(this::resendIfPresent);
            flow.pump();
        }
    }

    /**
     * Checks whether this client has closed the connection, because another client is attaching (a
     * roll call). If so, its remaining requests are not executed. They are still read, in order to
     * choose between an orderly close and a reset.
     */
    private void leaveIfClosed() {
        if (!transmission.ending() && socket.closedByClient()) {
            unprocessed = Optional.of(transmission.unprocessed());
            detach();
            if (inputClosed) {
                finishClose(unprocessed.get());
            } else {
                reading(true);
            }
        } else {
            probe.doubt(input);
        }
    }

    /**
     * Handles a half-close. The client has left, unless it sent NBD_CMD_DISC and awaits its
     * replies.
     */
    private void inputClosed() {
        inputClosed = true;
        if (unprocessed.isPresent()) {
            finishClose(unprocessed.get());
        } else if (!transmission.ending()) {
            UnprocessedRequests requests = transmission.unprocessed();
            if (!requests.disconnects()) {
                detach(); // it may already be resending to another server
                finishClose(requests);
            }
            transmission.resume();
        }
    }

    /** Closes the connection gracefully if every request was answered, and resets it otherwise. */
    private void finishClose(UnprocessedRequests requests) {
        if (requests.unanswered()) {
            abort("the client disconnected with requests in flight");
            return;
        }
        if (!requests.disconnects()) {
            LOG.info("{} is closed: the client disconnected without NBD_CMD_DISC", channel);
        }
        closeWhenSent();
    }

    /** Resets the connection, and executes none of the client's remaining requests. */
    private void abort(String why) {
        LOG.info("{} is closed: {}", channel, why);
        metrics.dropped().mark();
        detach();
        socket.reset();
    }

    /** Detaches from the volume immediately, because closing a channel may take time. */
    private void detach() {
        if (!detached) {
            detached = true;
            attachments.remove(channel);
            wakefulness.forget(onWaking);
            socketCheck.ifPresent(task -> task.cancel(false));
            transmission.close();
            volume.detach();
            flow.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (detached) {
            unprocessed.ifPresent(requests -> requests.scan(bytes));
            bytes.release();
            return;
        }
        input.add(bytes);
        flow.received();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        flow.readComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        flow.drain();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        detach();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        switch (event) {
            case ServerClosing _ -> {
                if (!detached) {
                    transmission.end();
                }
            }
            case DisconnectRequest request -> disconnectIfAffected(request);
            case ChannelInputShutdownEvent _ -> inputClosed();
            default -> context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("{} broke: {}", channel, cause.getMessage());
        } else {
            LOG.error("{} is closed after an unexpected failure", channel, cause);
        }
        var _ = channel.close();
    }

    @Override
    public void reading(boolean wanted) {
        flow.reading(wanted);
    }

    @Override
    public void flushSoon() {
        flow.flushSoon();
    }

    @Override
    public void closeWhenSent() {
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void drop(String reason) {
        LOG.info("{} is closed: {}", channel, reason);
        metrics.dropped().mark();
        detach();
        var _ = channel.close();
    }

    @Override
    public boolean waitsForSpace() {
        return transmission.parked() || (window.resuming() && !detached);
    }

    @Override
    public void throttle(boolean on) {
        transmission.throttle(on);
    }

    @Override
    public void pump() {
        if (wakefulness.slept()) {
            wake();
        }
        transmission.pump();
        if (window.resuming() && !detached) {
            resend.ifPresent(this::resendIfPresent);
        }
    }

    @Override
    public void drained() {
        transmission.drained();
    }
}
