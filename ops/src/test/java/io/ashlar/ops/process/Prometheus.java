package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** Debian's Prometheus, set up to scrape a cluster every second and evaluate Ashlar's alerts. */
final class Prometheus implements AutoCloseable {

    /** Replaces the {@code for} duration of each alert, except those of 2 and 15 minutes. */
    private static final String SHORT_FOR = "4s";

    /**
     * Replaces a {@code for} duration of one minute. {@code AshlarPeerUnreachable} must wait until
     * the session of a killed server has expired and the metrics show that.
     */
    private static final String LONG_FOR = "12s";

    /** Replaces the range selectors and offsets. */
    private static final String RANGE = "10s";

    private static final Duration LIMIT = Duration.ofSeconds(40);
    private static final Path SHIPPED = Path.of("metrics");

    private final HttpClient client = HttpClient.newHttpClient();
    private final String address;
    private final Program program;

    /** The alerts of the last fault. A missed scrape resolves them, and they then fire again. */
    private Set<String> lastAwaited = Set.of();

    private Prometheus(String address, Program program) {
        this.address = address;
        this.program = program;
    }

    /** Skips the test, or fails it in CI, if Prometheus is missing. */
    static void require() {
        Program.require("prometheus", "prometheus");
    }

    /** Starts Prometheus on its own port, independently of the system service. */
    static Prometheus start(Path scratch, JsonNode daemons) throws IOException {
        Files.writeString(
                scratch.resolve("alerts.yaml"),
                Files.readString(SHIPPED.resolve("alerts.yaml"))
                        .replaceAll("\\bfor: (?!(1|2|15)m\\b)\\w+", "for: " + SHORT_FOR)
                        .replace("for: 1m", "for: " + LONG_FOR)
                        .replaceAll("offset \\w+", "offset " + RANGE)
                        .replaceAll("\\[\\w+\\]", "[" + RANGE + "]"));
        Files.writeString(
                scratch.resolve("prometheus.yaml"),
                """
                global: {scrape_interval: 1s, scrape_timeout: 1s, evaluation_interval: 1s}
                rule_files: [alerts.yaml]
                scrape_configs:
                - {job_name: ashlar-server, static_configs: [{targets: %s}]}
                - {job_name: ashlar-metadata, static_configs: [{targets: %s}]}
                - {job_name: ashlar-runner, static_configs: [{targets: %s}]}
                """
                        .formatted(
                                targets(daemons, "server"),
                                targets(daemons, "metadata"),
                                targets(daemons, "runner")));
        String address = "127.0.0.1:" + LocalCluster.freePort();
        Program program =
                Program.start(
                        List.of(
                                "prometheus",
                                "--config.file=" + scratch.resolve("prometheus.yaml"),
                                "--storage.tsdb.path=" + scratch.resolve("data"),
                                "--web.listen-address=" + address));
        Prometheus prometheus = new Prometheus(address, program);
        Await.until("Prometheus answers", LIMIT, prometheus::answers);
        return prometheus;
    }

    private static List<String> targets(JsonNode daemons, String role) {
        List<String> targets = new ArrayList<>();
        daemons.properties().stream()
                .filter(daemon -> daemon.getKey().startsWith(role))
                .forEach(daemon -> targets.add('"' + daemon.getValue().asString() + '"'));
        return targets;
    }

    private boolean answers() {
        try {
            return get("/-/ready").statusCode() == 200;
        } catch (UncheckedIOException e) {
            assertEquals(true, program.running(), program::output);
            return false;
        }
    }

    private HttpResponse<String> get(String path) {
        try {
            return client.send(
                    HttpRequest.newBuilder(URI.create("http://" + address + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private JsonNode data(String path) {
        HttpResponse<String> answer = get(path);
        assertEquals(200, answer.statusCode(), () -> path + ": " + answer.body());
        return LocalCluster.json(answer.body()).get("data");
    }

    /** Runs an instant query, and returns the resulting series. */
    JsonNode query(String expression) {
        return data("/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
                .get("result");
    }

    /** Returns the names of all Ashlar metrics scraped so far. */
    Set<String> names() {
        Set<String> names = new TreeSet<>();
        for (JsonNode name : data("/api/v1/label/__name__/values")) {
            if (name.asString().startsWith("ashlar_")) {
                names.add(name.asString());
            }
        }
        return names;
    }

    /** Returns the names of the alerts that are firing. */
    private Set<String> firing() {
        Set<String> names = new TreeSet<>();
        for (JsonNode alert : data("/api/v1/alerts").get("alerts")) {
            if (alert.get("state").asString().equals("firing")) {
                names.add(alert.get("labels").get("alertname").asString());
            }
        }
        return names;
    }

    /** Waits until exactly these alerts fire. Fails if any other alert starts firing meanwhile. */
    void awaitFiring(String when, String... alerts) {
        Set<String> wanted = new TreeSet<>(Set.of(alerts));
        Set<String> allowed = new HashSet<>(firing());
        allowed.addAll(lastAwaited);
        allowed.addAll(wanted);
        lastAwaited = wanted;
        Await.until(
                when + ": " + wanted,
                LIMIT,
                () -> {
                    Set<String> now = firing();
                    assertEquals(true, allowed.containsAll(now), () -> when + ": " + now);
                    return now;
                },
                wanted::equals);
    }

    /** Waits until exactly these alerts fire, while a fault builds up through other states. */
    void awaitEventuallyFiring(String when, Duration limit, String... alerts) {
        lastAwaited = Set.of(alerts);
        Await.until(when + ": " + lastAwaited, limit, this::firing, lastAwaited::equals);
    }

    /** Returns the result of each rule's last evaluation, which is "ok" on success. */
    List<String> health() {
        List<String> health = new ArrayList<>();
        for (JsonNode group : data("/api/v1/rules").get("groups")) {
            for (JsonNode rule : group.get("rules")) {
                String error = rule.path("lastError").asString();
                health.add(rule.get("health").asString() + error);
            }
        }
        return health;
    }

    @Override
    public void close() {
        client.close();
        program.close();
    }
}
