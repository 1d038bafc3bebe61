package io.ashlar.common.metrics;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Serves this process's JMX metrics over HTTP, for Prometheus. It is loaded with {@code
 * ServiceLoader}, so that only the implementing module depends on the Prometheus libraries.
 */
public interface Exporter {

    /**
     * Serves the metrics, and the probes {@code /livez} and {@code /readyz}, until the result is
     * closed.
     *
     * @param fill a callback that runs before a scrape is answered, and returns once the metrics
     *     are registered with JMX
     * @param started whether the daemon has started; until then, scrapes fail
     * @param shown selects the metrics by their names in Prometheus
     * @throws IOException if the address cannot be bound
     */
    Export serve(
            InetSocketAddress address,
            Runnable fill,
            BooleanSupplier started,
            Readiness readiness,
            Predicate<String> shown)
            throws IOException;

    /** Serves all metrics of a process that is always ready. */
    default Export serve(InetSocketAddress address, Runnable fill) throws IOException {
        return serve(address, fill, () -> true, Readiness.ALWAYS, _ -> true);
    }

    /**
     * Runs the initialization that the first scrape would otherwise trigger, and fails if that
     * scrape would fail.
     */
    void prepare();
}
