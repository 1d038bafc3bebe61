package io.ashlar.common.metrics;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;

/**
 * Serves this process's JMX metrics over HTTP, for Prometheus. It is loaded with {@code
 * ServiceLoader}, so that only the implementing module depends on the Prometheus libraries.
 */
public interface Exporter {

    /**
     * Listens on this address until the result is closed.
     *
     * @param fill a callback that runs before a scrape is answered, and returns once the metrics
     *     are registered with JMX
     * @throws IOException if the address cannot be bound
     */
    Export serve(InetSocketAddress address, Runnable fill) throws IOException;

    /**
     * Also serves the probes {@code /livez} and {@code /readyz}, if this exporter supports them.
     *
     * @param started whether the daemon has started; until then, scrapes fail
     */
    default Export serve(
            InetSocketAddress address, Runnable fill, BooleanSupplier started, Readiness readiness)
            throws IOException {
        return serve(address, fill);
    }

    /**
     * Runs the initialization that the first scrape would otherwise trigger, and fails if that
     * scrape would fail.
     */
    void prepare();
}
