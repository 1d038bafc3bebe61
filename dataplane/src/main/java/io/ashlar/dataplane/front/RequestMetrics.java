package io.ashlar.dataplane.front;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;

/** The server-wide request metrics of one front end. Thread-safe. */
public final class RequestMetrics {

    /** One of the protocol's commands: how a volume's metrics count it, and its own timer. */
    public record Kind(Operation operation, Timer latency) {}

    private final MetricRegistry registry;
    private final String prefix;
    private final Meter refused;
    private final Meter failed;
    private final Meter readBytes;
    private final Meter writtenBytes;

    /** Registers the metrics under a prefix such as {@code nbd}. */
    public RequestMetrics(MetricRegistry registry, String prefix) {
        this.registry = registry;
        this.prefix = prefix;
        refused = registry.meter(prefix + ".requests.refused");
        failed = registry.meter(prefix + ".requests.failed");
        readBytes = registry.meter(prefix + ".read.bytes");
        writtenBytes = registry.meter(prefix + ".written.bytes");
    }

    /** Registers the timer of a command. */
    public Kind kind(String label, Operation operation) {
        return new Kind(
                operation,
                registry.timer(
                        prefix + ".requests." + label, () -> new Timer(new LatencyReservoir())));
    }

    /** Records a successful request, here and in the metrics of its volume. */
    public void done(Kind kind, long bytes, long nanos, ClientMetrics volume) {
        kind.latency.update(nanos, TimeUnit.NANOSECONDS);
        if (kind.operation == Operation.READ) {
            readBytes.mark(bytes);
        } else if (kind.operation == Operation.WRITE) {
            writtenBytes.mark(bytes);
        }
        volume.done(kind.operation, bytes, nanos);
    }

    /** Counts an invalid request. */
    public void refused() {
        refused.mark();
    }

    /** Counts a request that the volume failed, here and in the metrics of that volume. */
    public void failed(ClientMetrics volume) {
        failed.mark();
        volume.failed();
    }
}
