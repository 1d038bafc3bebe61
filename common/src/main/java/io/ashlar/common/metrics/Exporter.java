package io.ashlar.common.metrics;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Serves this process's JMX metrics over HTTP, for Prometheus. It is loaded with {@code
 * ServiceLoader}, so that only the implementing module depends on the Prometheus libraries.
 */
public interface Exporter {

    /**
     * Listens on this address until the result is closed.
     *
     * @param fill called before a scrape is answered; returns once the metrics are registered with
     *     JMX
     * @throws IOException if the address cannot be bound
     */
    Export serve(InetSocketAddress address, Runnable fill) throws IOException;

    /** Performs the initialization of the first scrape now, and fails if that scrape would. */
    void prepare();
}
