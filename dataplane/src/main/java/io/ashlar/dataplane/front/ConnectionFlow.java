package io.ashlar.dataplane.front;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The flow control of one connection to a volume: its {@link Window}, {@link FairShare} and {@link
 * Outbox}, and the scheduling around them. Runs on the volume's loop.
 *
 * <p>Replies that become ready while Netty is reading from the socket are flushed together when
 * that read ends. Other replies are flushed at the end of the loop iteration.
 */
public final class ConnectionFlow {

    /** The protocol's side of the connection. */
    public interface Requests {

        /** Processes the received requests as far as the limits allow. */
        void pump();

        /** Stops or resumes admitting requests, because of the volume's rate limit. */
        void throttle(boolean on);

        /** Called after the outbox is flushed. */
        default void drained() {}

        /** Returns whether a request or a resend waits for the window. */
        boolean waitsForSpace();
    }

    /**
     * How long the unfinished requests of a disconnected client keep their part of the byte budget.
     * This is longer than any takeover.
     */
    private static final Duration ORPHAN_TIMEOUT = Duration.ofSeconds(30);

    private final Channel channel;
    private final String volume;
    private final SocketAddress client;
    private final ClientResources resources;
    private final Requests requests;
    private final Window window;
    private final Outbox outbox;
    private final FairShare share;
    private final ClientMetrics metrics;

    private boolean inRead;
    private boolean flushScheduled;
    private boolean pumpScheduled;
    private boolean stallScheduled;
    private long throttles;

    /** Registers a connection, whose channel must be on the volume's loop already. */
    public ConnectionFlow(
            Channel channel,
            String volume,
            SocketAddress client,
            ClientResources resources,
            Requests requests) {
        this.channel = channel;
        this.volume = volume;
        this.client = client;
        this.resources = resources;
        this.requests = requests;
        EventLoop loop = channel.eventLoop();
        InFlightLimits limits = resources.limits();
        this.window =
                new Window(
                        limits.requests(),
                        limits.connectionBytes(),
                        resources.pool(loop),
                        this::pumpSoon);
        this.outbox = new Outbox(channel, window, this::drain);
        this.share =
                new FairShare(
                        resources.loads().enter(volume, loop), this::pumpSoon, this::schedule);
        this.metrics = resources.clients().of(volume, loop);
        metrics.attached(client);
    }

    public Window window() {
        return window;
    }

    public Outbox outbox() {
        return outbox;
    }

    public FairShare share() {
        return share;
    }

    /** Returns the client metrics of the volume. */
    public ClientMetrics metrics() {
        return metrics;
    }

    /** Throttles the connection. The timer of an earlier throttle then has no effect. */
    public void throttle(long nanos) {
        long begun = ++throttles;
        requests.throttle(true);
        schedule(
                () -> {
                    if (begun == throttles) {
                        requests.throttle(false);
                        pump();
                    }
                },
                nanos);
    }

    /** Starts or stops reading from the socket. */
    public void reading(boolean wanted) {
        if (channel.config().isAutoRead() != wanted) {
            channel.config().setAutoRead(wanted);
        }
        if (!wanted) {
            watchForStalls();
        }
    }

    /** Processes input that Netty has just read. */
    public void received() {
        inRead = true;
        requests.pump();
    }

    /** Flushes the replies when Netty has finished reading. */
    public void readComplete() {
        inRead = false;
        drain();
    }

    /** Processes the received requests, and flushes the replies. */
    public void pump() {
        pumpScheduled = false;
        requests.pump();
        drain();
    }

    private void pumpSoon() {
        if (!pumpScheduled) {
            pumpScheduled = true;
            channel.eventLoop().execute(this::pump);
        }
    }

    /** Schedules a flush of the outbox. */
    public void flushSoon() {
        if (!inRead && !flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(this::flushNow);
        }
    }

    private void flushNow() {
        flushScheduled = false;
        drain();
    }

    /** Flushes the outbox. */
    public void drain() {
        outbox.drain();
        requests.drained();
    }

    /** Checks periodically for stalled connections while this one waits for buffer space. */
    public void watchForStalls() {
        if (!stallScheduled && requests.waitsForSpace()) {
            stallScheduled = true;
            schedule(this::dropStalled, resources.limits().stallTime().toNanos() / 4);
        }
    }

    private void dropStalled() {
        stallScheduled = false;
        if (requests.waitsForSpace()) {
            window.pool()
                    .budget()
                    .dropStalled(System.nanoTime(), resources.limits().stallTime().toNanos());
            watchForStalls();
        }
    }

    /** Unregisters the connection. Requests that never complete release their space later. */
    public void close() {
        metrics.detached(client);
        resources.clients().left(volume, channel.eventLoop());
        if (!window.idle()) {
            schedule(window::close, ORPHAN_TIMEOUT.toNanos());
        }
    }

    private void schedule(Runnable task, long delayNanos) {
        var _ = channel.eventLoop().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }
}
