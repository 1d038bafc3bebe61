package io.ashlar.exporter;

import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Exporter;
import io.prometheus.jmx.JmxCollector;
import io.prometheus.metrics.exporter.httpserver.HTTPServer;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Objects;
import javax.management.MalformedObjectNameException;

/** Answers {@code GET /metrics} with what {@code exporter.yaml} makes of the process's MBeans. */
public final class PrometheusExporter implements Exporter {

    private static final String RULES = "exporter.yaml";

    private final PrometheusRegistry registry = new PrometheusRegistry();

    /** Starts JMX and reads the rules, which takes most of the time. */
    public PrometheusExporter() {
        try (InputStream rules = PrometheusExporter.class.getResourceAsStream(RULES)) {
            new JmxCollector(Objects.requireNonNull(rules, RULES)).register(registry);
        } catch (IOException | MalformedObjectNameException e) {
            throw new IllegalStateException(RULES, e);
        }
        JvmMetrics.builder().register(registry);
    }

    @Override
    public Export serve(InetSocketAddress address) throws IOException {
        HTTPServer server =
                HTTPServer.builder()
                        .inetAddress(address.getAddress())
                        .port(address.getPort())
                        .registry(registry)
                        .buildAndStart();
        return server::close;
    }
}
