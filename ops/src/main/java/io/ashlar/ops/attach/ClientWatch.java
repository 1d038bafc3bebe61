package io.ashlar.ops.attach;

import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.ashlar.dataplane.nbd.protocol.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the connection of a {@link Relay}'s client. It notices a server that has stopped
 * replying, because the client has no timeout, and the request with which the client closes its
 * disk.
 *
 * <p>Replies are not parsed, so silence after one is ambiguous: the client is idle, or the server
 * has frozen with other requests in flight. A probe of the server tells these apart.
 */
final class ClientWatch implements Tunnel.Watch {
    private static final Logger LOG = LoggerFactory.getLogger(ClientWatch.class);

    private static final long PROBE_AFTER_NANOS = Duration.ofMillis(500).toNanos();

    private final Route.Timeouts timeouts;
    private final ServedExport export;
    private final Dialect dialect;
    private final RequestReader requests;
    private volatile long repliedAt = System.nanoTime();

    /** When the client first sent bytes after the server last did, if it has. */
    private volatile long askedAt = repliedAt;

    private volatile boolean disconnected;

    ClientWatch(Route.Timeouts timeouts, ServedExport export, Dialect dialect) {
        this.timeouts = timeouts;
        this.export = export;
        this.dialect = dialect;
        this.requests = new RequestReader(dialect);
    }

    @Override
    public void request(ByteBuffer bytes) {
        if (!isWaiting()) {
            askedAt = System.nanoTime();
        }
        ByteBuf in = Unpooled.wrappedBuffer(bytes);
        while (in.isReadable()) {
            if (requests.next(in) == RequestReader.Step.HEADER) {
                disconnected = requests.header().is(Command.DISC);
                requests.skip(Math.max(0, requests.header().payloadBytes(dialect)));
            }
        }
    }

    @Override
    public void reply() {
        repliedAt = System.nanoTime();
    }

    private boolean isWaiting() {
        return askedAt - repliedAt > 0;
    }

    /** Whether the client's last request was to disconnect, so that it will not connect again. */
    boolean hasDisconnected() {
        return disconnected;
    }

    @Override
    public boolean hasFailed() {
        boolean waiting = isWaiting();
        long since = waiting ? askedAt : repliedAt;
        long silence = System.nanoTime() - since;
        boolean overdue = silence >= timeouts.reply().toNanos();
        boolean failed =
                overdue
                        ? waiting
                        : timeouts.failsOver()
                                && silence >= PROBE_AFTER_NANOS
                                && ServerProbe.of(export.server()).hasFailedAfter(since);
        if (failed) {
            LOG.warn("{}: {} does not reply; reconnecting", export.name(), export.server());
        }
        return failed;
    }
}
