package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Labels;
import io.ashlar.ops.api.ApiClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Runs {@code ashlar api} against a real cluster. */
@Tag("long")
class ApiIT {

    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Path GENERATOR = Path.of("target", "tools", "openapi-generator-cli.jar");
    private static final Pattern SERVES = Pattern.compile("API on (\\S+) serves");
    private static final int CALLERS = 64;
    private static final int VOLUMES_PER_CALLER = 4;
    private static final int QUOTA = 200;

    private static final LocalCluster CLUSTER =
            LocalCluster.startPlain(
                    "ApiIT", LocalCluster.THREE_PEERS, "--nvme", "--device-bytes=" + (256 << 20));

    @AfterAll
    static void stop() {
        CLUSTER.close();
    }

    private static Program api(String... options) {
        return CLUSTER.daemon(Program.concat(List.of("api", "--listen", "127.0.0.1:0"), options));
    }

    private static String url(Program api) {
        Matcher line =
                SERVES.matcher(
                        Await.until(
                                "the API serves",
                                LIMIT,
                                api::output,
                                log -> log.contains("serves") || !api.running()));
        assertTrue(line.find(), api::output);
        return line.group(1);
    }

    private static String token(String options) {
        return CLUSTER.ashlarJson(("-o json token create " + options).split(" "))
                .get("secret")
                .asString();
    }

    @Test
    void aGeneratedClientFollowsTheTutorialOverHttps(@TempDir Path scratch) throws IOException {
        Program.requireFile(GENERATOR, "run 'mvn verify -Plong'");
        Writer.require();
        Path tls = Certificates.make(scratch).daemons();
        Path store = Files.createDirectory(scratch.resolve("store"));
        try (Program api =
                        api(
                                "--https-certificate",
                                tls + "/cert.pem",
                                "--https-key",
                                tls + "/key.pem",
                                "--backup-store",
                                "main=" + store);
                Program generator =
                        Program.start(
                                List.of(
                                        System.getProperty("java.home") + "/bin/java",
                                        "-XX:TieredStopAtLevel=1",
                                        "-jar",
                                        GENERATOR.toString(),
                                        "generate",
                                        "--input-spec=docs/openapi.json",
                                        "--generator-name=python-pydantic-v1",
                                        "--package-name=ashlar",
                                        "--global-property=apis,models,supportingFiles,apiTests=false,modelTests=false,apiDocs=false,modelDocs=false",
                                        "--output=" + scratch.resolve("client")))) {
            String token = token("tutorial --role admin");
            Files.writeString(scratch.resolve("token"), token);
            generator.succeed(LIMIT);

            try (Program tutorial =
                    Program.start(
                            List.of(
                                    "/usr/bin/python3",
                                    "src/test/python/api_tutorial.py",
                                    url(api),
                                    scratch.toString(),
                                    "target/clusters/ApiIT"))) {
                Await.until(
                        "the tutorial has a partial volume",
                        LIMIT,
                        tutorial::output,
                        log -> log.contains("waiting for the label") || !tutorial.running());
                assertTrue(tutorial.running(), tutorial::output);
                MetadataClient metadata = CLUSTER.metadata();
                String job = metadata.volume("partial").volume().labels().getOrDefault("job", "");
                metadata.submit(
                        new Command.SetLabels(
                                "partial", Map.of(Labels.RESTORING, job), Set.of("job")),
                        Answer.Volume.class);
                tutorial.succeed(LIMIT);
                assertTrue(tutorial.output().contains("all steps passed"), tutorial::output);
            }
            assertFalse(
                    api.output().contains(token) || api.output().contains("ERROR"), api::output);
        }
    }

    @Test
    void quotasAndKeysHoldWhileAnInstanceAndTheLeaderAreKilled() throws Exception {
        String token = token("tenant --role volumes --prefix t- --quota-volumes " + QUOTA);
        int metricsPort = LocalCluster.freePort();
        try (Program doomed = api();
                Program survivor = api("--metrics", "127.0.0.1:" + metricsPort)) {
            List<ApiClient> instances =
                    List.of(ApiClient.of(url(doomed), token), ApiClient.of(url(survivor), token));
            ProcessHandle leader =
                    ProcessHandle.of(CLUSTER.env().at("/pids/" + CLUSTER.metadataLeader()).asLong())
                            .orElseThrow();
            AtomicInteger answered = new AtomicInteger();
            Map<String, ApiClient.Reply> replies =
                    createAll(
                            instances,
                            () -> {
                                int count = answered.incrementAndGet();
                                if (count == QUOTA / 4) {
                                    doomed.kill();
                                } else if (count == QUOTA * 3 / 4) {
                                    leader.destroyForcibly();
                                }
                            });
            CLUSTER.startStopped();

            Map<String, JsonNode> created = ids(replies);
            assertEquals(QUOTA, created.size());
            assertEquals(
                    List.copyOf(created.keySet()), instances.getLast().list("/v1/volumes", "name"));
            assertEquals(created, ids(createAll(instances, () -> {})));
            checkMetrics(metricsPort);

            CLUSTER.ashlar("token", "revoke", "tenant");
            Await.until(
                    "the token is refused",
                    LIMIT,
                    () -> instances.getLast().send("GET /v1/volumes").status(),
                    status -> status == 401);
        }
    }

    /**
     * Returns the ids of the created volumes, and checks that only the quota refused the others.
     */
    private static Map<String, JsonNode> ids(Map<String, ApiClient.Reply> replies) {
        Map<String, JsonNode> ids = new TreeMap<>();
        replies.forEach((name, reply) -> {
            if (reply.status() == 201) {
                ids.put(name, reply.json().get("id"));
            } else {
                reply.expectProblem(403, "OVER_QUOTA", "");
            }
        });
        return ids;
    }

    private static Map<String, ApiClient.Reply> createAll(
            List<ApiClient> instances, Runnable onAnswer)
            throws InterruptedException, ExecutionException {
        Map<String, ApiClient.Reply> replies = new ConcurrentHashMap<>();
        List<Future<?>> callers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int caller = 0; caller < CALLERS; caller++) {
                String prefix = "t-" + caller + "-";
                AtomicInteger turn = new AtomicInteger(caller);
                callers.add(
                        threads.submit(() -> {
                            for (int i = 0; i < VOLUMES_PER_CALLER; i++) {
                                replies.put(
                                        prefix + i,
                                        create(
                                                prefix + i,
                                                () ->
                                                        instances.get(
                                                                turn.incrementAndGet()
                                                                        % instances.size())));
                                onAnswer.run();
                            }
                        }));
            }
        }
        for (Future<?> caller : callers) {
            caller.get();
        }
        return replies;
    }

    /** Repeats a creation with its key until the outcome is known. */
    private static ApiClient.Reply create(String name, Supplier<ApiClient> nextInstance) {
        Supplier<Optional<ApiClient.Reply>> attempt =
                () -> {
                    try {
                        return Optional.of(
                                nextInstance
                                        .get()
                                        .withKey(name)
                                        .send(
                                                "POST /v1/volumes {'name':'"
                                                        + name
                                                        + "','size':4096}"));
                    } catch (UncheckedIOException _) {
                        return Optional.empty();
                    }
                };
        return Await.until(
                        name + " is answered",
                        LIMIT,
                        attempt,
                        reply -> reply.filter(ApiIT::isFinal).isPresent())
                .orElseThrow();
    }

    /** After an election, a server's session may expire briefly, so that placement fails. */
    private static boolean isFinal(ApiClient.Reply reply) {
        return reply.status() != 503
                && !(reply.status() == 409
                        && reply.json().path("code").asString().equals("UNPLACEABLE"));
    }

    /** Checks that the instance exports exactly the metrics that its page lists. */
    private static void checkMetrics(int port) throws IOException {
        try (InputStream scrape =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            assertEquals(
                    metricNames(Files.readString(Path.of("docs", "use/api.md"))),
                    metricNames(new String(scrape.readAllBytes(), UTF_8)));
        }
    }

    private static Set<String> metricNames(String text) {
        return Pattern.compile("ashlar_api_\\w+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }
}
