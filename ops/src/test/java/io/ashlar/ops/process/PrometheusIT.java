package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Monitors a cluster with a real Prometheus, and checks that each fault fires its alert. */
@Tag("long")
class PrometheusIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int MIB = 1 << 20;
    private static final boolean ALL_FAULTS = TestForm.choose(false, true);

    /** Matches a metric name in the page. Names of files and alerts contain other characters. */
    private static final Pattern METRIC = Pattern.compile("`([a-z]+(?:_[a-z]+)+)`");

    /**
     * Writes ever smaller chunks until there is no space for a single block. It then repeats that
     * write until its input ends, so that every scrape sees new failures.
     */
    private static final String FILL =
            """
            import nbd, os, select, sys
            handle = nbd.NBD()
            handle.connect_uri(sys.argv[1])
            at = 0
            def fill(piece):
                global at
                try:
                    while True:
                        handle.pwrite(os.urandom(piece), at)
                        at += piece
                except nbd.Error as e:
                    assert e.errno == "ENOSPC", e
            fill(1 << 20)
            fill(1 << 16)
            while not select.select([sys.stdin], [], [], 0.2)[0]:
                fill(1 << 12)
            handle.flush()
            """;

    @Test
    void eachAlertFiresInItsFaultAndNoneOtherwise(@TempDir Path scratch) throws Exception {
        Prometheus.require();
        Writer.require();
        Program.run(
                Duration.ofMinutes(5),
                "promtool",
                "test",
                "rules",
                "metrics/alerts.test.yaml",
                "metrics/daily-alerts.test.yaml");
        try (LocalCluster cluster =
                        LocalCluster.startPlain(
                                "prometheus",
                                LocalCluster.THREE_PEERS,
                                "--metrics",
                                "--nvme",
                                "--runners=1",
                                "--device-bytes=" + 96 * MIB);
                Prometheus prometheus = Prometheus.start(scratch, cluster.env().get("metrics"))) {
            cluster.createVolume("db", "16MiB");
            String store = scratch.resolve("store").toString();
            Files.createDirectory(Path.of(store));
            cluster.ashlar(
                    "backup", "schedule", "db", "--every=1w", "--drill-every=1w", "--store", store);
            cluster.ashlar("backup", "run", "db");
            cluster.ashlar("backup", "drill", "db");
            try (Writer writer =
                    Writer.start(
                            Writer.paced(),
                            cluster.uri("server-1", "db"),
                            cluster.uri("server-2", "db"))) {
                writer.awaitMore(100, LIMIT);
                allIsWell(prometheus);

                cluster.kill("runner-1");
                prometheus.awaitFiring("the runner is killed", "AshlarNoRunner");
                cluster.ashlar("backup", "unschedule", "db");
                prometheus.awaitFiring("no schedule needs it");

                if (ALL_FAULTS) {
                    loseAServer(cluster, prometheus);
                    loseTheQuorum(cluster, prometheus);
                }
                writer.finish();
            }

            if (ALL_FAULTS) {
                fillTheDevices(cluster, prometheus);
            }
        }
    }

    /** Kills the server that holds a volume's only mirror. */
    private static void loseAServer(LocalCluster cluster, Prometheus prometheus) {
        String holder = volumeOfOneMirror(cluster, "server-1");
        cluster.kill(holder);
        prometheus.awaitFiring(
                holder + " is killed",
                "AshlarServerDown",
                "AshlarVolumeDegraded",
                "AshlarVolumeUnavailable");
        Await.until(
                "one volume lacks a mirror",
                LIMIT,
                () -> prometheus.query("ashlar_volume_mirrors_missing == 1").size(),
                volumes -> volumes == 1);
        cluster.restart(holder);
        cluster.awaitInSync("db", LIMIT);
        prometheus.awaitFiring("it is back");
    }

    /** Kills a metadata follower and then the leader, so that the quorum is lost. */
    private static void loseTheQuorum(LocalCluster cluster, Prometheus prometheus) {
        String leader = cluster.metadataLeader();
        String follower = leader.equals("metadata-1") ? "metadata-2" : "metadata-1";
        cluster.kill(follower);
        prometheus.awaitFiring(follower + " is killed", "AshlarMetadataPeerDown");
        cluster.kill(leader);
        prometheus.awaitFiring(
                leader + " as well", "AshlarMetadataPeerDown", "AshlarMetadataNoLeader");
        cluster.restart(follower);
        cluster.restart(leader);
        prometheus.awaitFiring("both are back");
    }

    /** Creates a volume that does not fire {@code AshlarProtectionMissing}. */
    private static void createWithoutBackups(
            LocalCluster cluster, String name, String size, String... options) {
        cluster.createVolume(name, size, options);
        cluster.ashlar("volume", "label", name, "backup=none");
    }

    private static void fillTheDevices(LocalCluster cluster, Prometheus prometheus) {
        createWithoutBackups(cluster, "ballast", "96MiB");
        String ballast = cluster.uri("server-2", "ballast");
        try (Program fill = Program.start(List.of("/usr/bin/python3", "-c", FILL, ballast))) {
            prometheus.awaitEventuallyFiring(
                    "the devices are full",
                    LIMIT.multipliedBy(2),
                    "AshlarDeviceFull",
                    "AshlarRequestsFail");
            fill.endInput();
            fill.succeed(LIMIT);
        }
        assertEquals(1, cluster.log("server-1").split("is full: writes", -1).length - 1);
        cluster.ashlar("volume", "delete", "ballast", "--force", "--purge");
        prometheus.awaitFiring("it is deleted");
    }

    private static void allIsWell(Prometheus prometheus) throws Exception {
        Await.until(
                "all are scraped", LIMIT, () -> prometheus.query("up == 1").size(), n -> n == 7);
        Await.until(
                "all rules are evaluated",
                LIMIT,
                prometheus::health,
                rules -> !rules.isEmpty() && Set.copyOf(rules).equals(Set.of("ok")));
        List<String> expressions = dashboard();
        assertTrue(expressions.size() > 15, expressions::toString);
        for (String expression : expressions) {
            Await.until(
                    "the dashboard's " + expression,
                    LIMIT,
                    () -> prometheus.query(expression).size(),
                    series -> series > 0);
        }
        prometheus.awaitFiring("all is well");
        Await.until(
                "the page names what there is",
                LIMIT,
                () -> difference(named(), prometheus.names()),
                List.of()::equals);
    }

    /**
     * Returns the metrics that the page lists, without prefix, in the first column of its tables.
     */
    private static Set<String> named() {
        return TestFiles.read(Path.of("docs", "reference/metrics.md"))
                .lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", 3)[1])
                .flatMap(cell -> METRIC.matcher(cell).results())
                .map(found -> "ashlar_" + found.group(1))
                .collect(Collectors.toSet());
    }

    /**
     * Returns the names that are in only one set, except those that depend on addresses or errors.
     */
    private static List<String> difference(Set<String> page, Set<String> scraped) {
        return Stream.of(page, scraped)
                .flatMap(Set::stream)
                .filter(name -> !name.matches("ashlar_(raft|net(work)?_links_refused)_.*"))
                .filter(name -> !(page.contains(name) && scraped.contains(name)))
                .sorted()
                .toList();
    }

    /** Returns the dashboard's queries, with variables substituted as Grafana does. */
    private static List<String> dashboard() throws Exception {
        List<String> expressions = new ArrayList<>();
        JsonNode dashboard =
                LocalCluster.json(Files.readString(Path.of("metrics", "dashboard.json")));
        for (JsonNode panel : dashboard.get("panels")) {
            for (JsonNode target : panel.path("targets")) {
                expressions.add(
                        target.get("expr")
                                .asString()
                                .replace("$volume", ".*")
                                .replace("$__rate_interval", "10s"));
            }
        }
        return expressions;
    }

    /** Creates single-mirror volumes until one is not on {@code notAt}, and returns its server. */
    private static String volumeOfOneMirror(LocalCluster cluster, String notAt) {
        for (int i = 1; ; i++) {
            String name = "single-" + i;
            createWithoutBackups(cluster, name, "1MiB", "--mirrors", "1");
            String server = cluster.volume(name).mirrors().getFirst().server();
            if (!server.equals(notAt)) {
                return server;
            }
        }
    }
}
