package io.ashlar.dataplane.front;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;

/**
 * The server-wide connection metrics of one front end. Thread-safe.
 *
 * @param open the connections in any phase
 * @param handshakes the connections that wait for their client during the handshake
 * @param dropped the connections that the server closed
 */
public record ConnectionMetrics(Counter open, Counter handshakes, Meter dropped) {

    /** Registers the metrics under a prefix such as {@code nbd}. */
    public static ConnectionMetrics of(MetricRegistry registry, String prefix) {
        return new ConnectionMetrics(
                registry.counter(prefix + ".connections"),
                registry.counter(prefix + ".handshakes"),
                registry.meter(prefix + ".connections.dropped"));
    }
}
