package io.ashlar.exporter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Metrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PrometheusExporterTest {

    private static final int VOLUMES = 1000;

    private record Client(
            int connections, long readBytes, Latency.Counted read, Latency.Counted write) {}

    private record Volume(boolean serving, int mirrorsMissing, double mirrorLagSeconds) {}

    private record Device(long freeBytes, long logWrittenBytes, Latency.Counted sync) {}

    private final Metrics metrics = new Metrics();
    private final Latency latency = new Latency();
    private final InetSocketAddress address = free();

    private static InetSocketAddress free() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return new InetSocketAddress(socket.getInetAddress(), socket.getLocalPort());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void count() {
        latency.took(300_000);
    }

    @AfterEach
    void close() {
        metrics.close();
    }

    private void show(String volume) {
        Latency none = new Latency();
        metrics.show(
                "client",
                volume,
                Client.class,
                () -> new Client(1, 4096, latency.counted(), none.counted()));
        metrics.show("volume", volume, Volume.class, () -> new Volume(true, 1, 0.25));
    }

    private List<String> scrape() throws Exception {
        try (AutoCloseable exporter = new PrometheusExporter().serve(address, metrics::export);
                HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + address.getPort() + "/metrics");
            HttpResponse<String> answer =
                    client.send(
                            HttpRequest.newBuilder(uri).build(),
                            HttpResponse.BodyHandlers.ofString());
            assertEquals(200, answer.statusCode(), exporter::toString);
            return answer.body().lines().toList();
        }
    }

    private static void assertHas(List<String> lines, String line) {
        assertTrue(
                lines.contains(line), () -> line + " is missing in\n" + String.join("\n", lines));
    }

    @Test
    void objectsWithManyInstancesHaveLabels() throws Exception {
        show("db-1");
        metrics.show(
                "device", "/srv/a disk", Device.class, () -> new Device(7, 9, latency.counted()));
        metrics.registry().meter("nbd.requests.failed").mark(3);
        metrics.registry().counter("net.links.up").inc(2);
        List<String> lines = scrape();
        assertHas(lines, "ashlar_volume_requests_total{operation=\"read\",volume=\"db-1\"} 1.0");
        assertHas(lines, "ashlar_volume_bytes_total{operation=\"read\",volume=\"db-1\"} 4096.0");
        assertHas(
                lines,
                "ashlar_volume_request_seconds_buckets{le=\"0.0001\",operation=\"read\",volume=\"db-1\"}"
                        + " 0.0");
        assertHas(
                lines,
                "ashlar_volume_request_seconds_buckets{le=\"0.0003\",operation=\"read\",volume=\"db-1\"}"
                        + " 1.0");
        assertHas(lines, "ashlar_volume_serving{volume=\"db-1\"} 1.0");
        assertHas(lines, "ashlar_volume_mirror_lag_seconds{volume=\"db-1\"} 0.25");
        assertHas(lines, "ashlar_device_free_bytes{device=\"/srv/a disk\"} 7.0");
        assertHas(lines, "ashlar_device_log_written_bytes_total{device=\"/srv/a disk\"} 9.0");
        assertHas(
                lines,
                "ashlar_device_sync_seconds_buckets{device=\"/srv/a disk\",le=\"+Inf\"} 1.0");
        assertHas(lines, "ashlar_nbd_requests_failed_total 3.0");
        assertHas(lines, "ashlar_net_links_up 2.0");
        assertFalse(
                lines.stream().anyMatch(line -> line.contains("operation=\"write\"")),
                "nothing was written");
    }

    @Test
    void latenciesAreHistogramsToo() throws Exception {
        latency.took(2_000_000_000L);
        show("db");
        List<String> lines = scrape();
        String name = "ashlar_volume_request_latency_seconds";
        String labels = "{operation=\"read\",volume=\"db\"";
        assertHas(lines, "# TYPE " + name + " histogram");
        assertHas(lines, name + "_bucket" + labels + ",le=\"1.0E-4\"} 0");
        assertHas(lines, name + "_bucket" + labels + ",le=\"1.0\"} 1");
        assertHas(lines, name + "_bucket" + labels + ",le=\"+Inf\"} 2");
        assertHas(lines, name + "_count" + labels + "} 2");
        assertHas(lines, name + "_sum" + labels + "} 2.0003");
        assertHas(lines, "ashlar_volume_request_seconds_total" + labels + "} 2.0003");
    }

    @Test
    void conventionalNamesStandBesideTheReleasedOnes() throws Exception {
        metrics.registry().counter("net.sent.bytes").inc(5);
        metrics.registry().counter("raft.log_worker.m1@group-A1.cacheHitCount").inc(7);
        List<String> lines = scrape();
        assertHas(lines, "ashlar_net_sent_bytes 5.0");
        assertHas(lines, "# TYPE ashlar_network_sent_bytes_total counter");
        assertHas(lines, "ashlar_network_sent_bytes_total 5.0");
        assertHas(lines, "ashlar_raft_log_worker_cacheHitCount 7.0");
        assertHas(lines, "ashlar_raft_log_worker_cache_hit 7.0");
    }

    @Test
    void aThousandVolumesAreAnsweredAtOnce() throws Exception {
        for (int i = 0; i < VOLUMES; i++) {
            show("volume-" + i);
        }
        List<String> lines = scrape();
        assertEquals(
                VOLUMES,
                lines.stream()
                        .filter(line -> line.startsWith("ashlar_volume_mirrors_missing{"))
                        .count());
        assertHas(lines, "jmx_scrape_error 0.0");
    }

    @Test
    void withATokenOnlyTheProbesAreOpen() throws Exception {
        PrometheusExporter exporter = new PrometheusExporter(Optional.of("secret\n"));
        try (AutoCloseable _ = exporter.serve(address, metrics::export)) {
            assertEquals(401, status("/metrics"));
            assertEquals(401, status("/metrics", "Bearer secre"));
            assertEquals(200, status("/metrics", "Bearer secret"));
            assertEquals(200, status("/readyz"));
        }
    }

    private int status(String path, String... authorizations) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        for (String value : authorizations) {
            request.header("Authorization", value);
        }
        try (HttpClient client = HttpClient.newHttpClient()) {
            var discarding = HttpResponse.BodyHandlers.discarding();
            return client.send(request.build(), discarding).statusCode();
        }
    }

    @Test
    void reportsAnAddressInUse() throws Exception {
        try (ServerSocket taken = new ServerSocket()) {
            taken.bind(address);
            assertThrows(
                    IOException.class,
                    () -> new PrometheusExporter().serve(address, metrics::export));
        }
    }
}
