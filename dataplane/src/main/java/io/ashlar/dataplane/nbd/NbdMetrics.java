package io.ashlar.dataplane.nbd;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.nbd.protocol.Command;
import io.ashlar.dataplane.nbd.protocol.RequestHeader;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The server-wide {@code nbd.*} metrics, and the client metrics of each volume. Thread-safe. */
final class NbdMetrics {

    private static final int KEPT_MINUTES = 10;

    private final Timer[] requests = new Timer[Command.values().length];
    private final Meter refused;
    private final Meter failed;
    private final Meter readBytes;
    private final Meter writtenBytes;
    private final Meter dropped;
    private final Counter connections;
    private final Counter handshakes;
    private final Counter payloadBytes;
    private final Metrics metrics;
    private final Map<String, Clients> clients = new HashMap<>();

    /** The client metrics of a volume, and the loop that updates them. */
    private record Clients(EventLoop loop, ClientMetrics counted) {}

    NbdMetrics(Metrics metrics) {
        this.metrics = metrics;
        MetricRegistry registry = metrics.registry();
        for (Command command : Command.values()) {
            if (command != Command.DISC) {
                requests[command.number()] =
                        registry.timer(
                                "nbd.requests." + command.label(),
                                () -> new Timer(new LatencyReservoir()));
            }
        }
        refused = registry.meter("nbd.requests.refused");
        failed = registry.meter("nbd.requests.failed");
        readBytes = registry.meter("nbd.read.bytes");
        writtenBytes = registry.meter("nbd.written.bytes");
        dropped = registry.meter("nbd.connections.dropped");
        connections = registry.counter("nbd.connections");
        handshakes = registry.counter("nbd.handshakes");
        payloadBytes = registry.counter("nbd.payload.bytes");
    }

    /** Records a successful request. */
    void done(RequestHeader request, long nanos) {
        requests[request.type()].update(nanos, TimeUnit.NANOSECONDS);
        if (request.is(Command.READ)) {
            readBytes.mark(request.length());
        } else if (request.is(Command.WRITE)) {
            writtenBytes.mark(request.length());
        }
    }

    /** Counts an invalid request. */
    void refused() {
        refused.mark();
    }

    /** Counts a request that the volume failed. */
    void failed() {
        failed.mark();
    }

    /** Counts a connection that the server dropped. */
    void dropped() {
        dropped.mark();
    }

    /**
     * Returns the client metrics of a volume. They are kept for ten minutes after the last client
     * detaches, so that scrapes also see short-lived clients.
     */
    synchronized ClientMetrics clients(String volume, EventLoop loop) {
        Clients known = clients.get(volume);
        if (known == null || !known.loop.equals(loop)) { // another loop means a recreated volume
            known = new Clients(loop, new ClientMetrics(volume));
            clients.put(volume, known);
            metrics.show("client", volume, ClientReading.class, known.counted::reading);
        }
        return known.counted;
    }

    /** Returns the client totals by volume name. */
    synchronized Map<String, ClientTotals> totals() {
        Map<String, ClientTotals> totals = new HashMap<>();
        clients.forEach((volume, known) -> totals.put(volume, known.counted.totals()));
        return totals;
    }

    /** Schedules the removal of a volume's metrics, if it has no client by then. */
    void left(String volume, EventLoop loop) {
        var _ = loop.schedule(() -> forgetUnused(volume), KEPT_MINUTES, TimeUnit.MINUTES);
    }

    private synchronized void forgetUnused(String volume) {
        Clients known = clients.get(volume);
        if (known != null && known.counted.unused()) {
            clients.remove(volume);
            metrics.hide("client", volume);
        }
    }

    /** Returns the count of connections in any phase. */
    Counter connections() {
        return connections;
    }

    /** Returns the count of payload bytes in flight. */
    Counter payloadBytes() {
        return payloadBytes;
    }

    /** Returns the count of connections in the handshake. */
    Counter handshakes() {
        return handshakes;
    }
}
