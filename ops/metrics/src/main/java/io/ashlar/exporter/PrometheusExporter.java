package io.ashlar.exporter;

import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Exporter;
import io.ashlar.common.metrics.Readiness;
import io.prometheus.jmx.JmxCollector;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.management.MalformedObjectNameException;

/**
 * Serves {@code GET /metrics} by applying the rules of {@code exporter.yaml} to the process's
 * MBeans, and the daemon's {@link Probes}.
 */
public final class PrometheusExporter implements Exporter {

    private static final String RULES = "exporter.yaml";

    private final Optional<String> token;
    private Optional<PrometheusRegistry> collectors = Optional.empty();

    /** For {@link java.util.ServiceLoader}. */
    public PrometheusExporter() {
        this(Optional.ofNullable(System.getenv("ASHLAR_METRICS_TOKEN")));
    }

    PrometheusExporter(Optional<String> token) {
        this.token = token;
    }

    @Override
    public Export serve(
            InetSocketAddress address,
            Runnable fill,
            BooleanSupplier started,
            Readiness readiness,
            Predicate<String> shown)
            throws IOException {
        PrometheusRegistry registry = new PrometheusRegistry();
        MultiCollector all =
                () -> {
                    fill.run();
                    return ConventionalNames.addTo(
                            new MetricSnapshots(
                                    collectors().scrape().stream()
                                            .filter(metric ->
                                                    shown.test(metric.getMetadata().getName()))
                                            .toList()));
                };
        registry.register(all);
        HTTPServer server =
                HTTPServer.builder()
                        .inetAddress(address.getAddress())
                        .port(address.getPort())
                        .registry(registry)
                        .authenticator(new ScrapeGate(started, token))
                        .defaultHandler(new Probes(readiness))
                        .buildAndStart();
        return server::close;
    }

    @Override
    public void prepare() {
        PrometheusRegistry _ = collectors();
    }

    /**
     * Creates the collectors on first use, because parsing the rules would delay a daemon's start.
     */
    private synchronized PrometheusRegistry collectors() {
        if (collectors.isEmpty()) {
            PrometheusRegistry made = new PrometheusRegistry();
            try (InputStream rules = PrometheusExporter.class.getResourceAsStream(RULES)) {
                new JmxCollector(Objects.requireNonNull(rules, RULES)).register(made);
            } catch (IOException | MalformedObjectNameException e) {
                throw new IllegalStateException(RULES, e);
            }
            JvmMetrics.builder().register(made);
            collectors = Optional.of(made);
        }
        return collectors.get();
    }
}
