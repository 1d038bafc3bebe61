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

/** What the server counts, under {@code nbd.}; shared by all connections, thread-safe. */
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

    /** Who uses a volume, counted on its loop. */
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

    /** A request worked. */
    void done(RequestHeader request, long nanos) {
        requests[request.type()].update(nanos, TimeUnit.NANOSECONDS);
        if (request.is(Command.READ)) {
            readBytes.mark(request.length());
        } else if (request.is(Command.WRITE)) {
            writtenBytes.mark(request.length());
        }
    }

    /** A request was against the rules. */
    void refused() {
        refused.mark();
    }

    /** The volume failed a request. */
    void failed() {
        failed.mark();
    }

    /** The server closed a connection that its client would have kept. */
    void dropped() {
        dropped.mark();
    }

    /**
     * What the clients of a volume count in. It stays for a while when the last has left: a scraper
     * that comes now and then would else never see who stays for seconds only.
     */
    synchronized ClientMetrics clients(String volume, EventLoop loop) {
        Clients known = clients.get(volume);
        if (known == null || !known.loop.equals(loop)) { // else another volume that had the name
            known = new Clients(loop, new ClientMetrics(volume));
            clients.put(volume, known);
            metrics.show("client", volume, ClientReading.class, known.counted::reading);
        }
        return known.counted;
    }

    /** What the clients of each volume have done, by its name. */
    synchronized Map<String, ClientTotals> totals() {
        Map<String, ClientTotals> totals = new HashMap<>();
        clients.forEach((volume, known) -> totals.put(volume, known.counted.totals()));
        return totals;
    }

    /** The volume may have no client any more. */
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

    /** Connections of any phase. */
    Counter connections() {
        return connections;
    }

    /** Bytes of payload under way. */
    Counter payloadBytes() {
        return payloadBytes;
    }

    /** Connections in the handshake. */
    Counter handshakes() {
        return handshakes;
    }
}
