package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.ashlar.common.error.Reason;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.ops.api.ApiClient;
import io.ashlar.ops.api.TestApi;
import io.ashlar.ops.testing.MemoryCluster;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries each limit at its maximum and just above, in a JVM with a metadata peer's smallest heap.
 * The short form omits the large counts.
 */
class StatedLimitsTest {

    /** A refusal that allocates less than this has not done the work first. */
    private static final long MAX_REFUSAL_BYTES = 4 << 20;

    @Test
    void theMaximumIsAcceptedAndARefusalNamesIt(@TempDir Path directory) {
        Program.run(
                Duration.ofMinutes(5),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dashlar.full=" + TestForm.choose(false, true),
                "-cp",
                System.getProperty("java.class.path"),
                StatedLimitsTest.class.getName(),
                directory.toString());
    }

    static void main(String[] arguments) {
        int maxRequests = TestForm.choose(300, Integer.MAX_VALUE);
        try (TestApi api = new TestApi(Path.of(arguments[0]))) {
            assertAll(
                    Stream.concat(
                            StatedLimits.all().stream()
                                    .filter(limit -> limit.maximum() - limit.first() < maxRequests)
                                    .map(limit -> () -> check(limit)),
                            apiChecks(api)));
        }
    }

    private static void check(StatedLimits.Limit limit) {
        MemoryCluster cluster = new MemoryCluster(() -> 1);
        cluster.register(1, "server-1", "zone", MemoryCluster.device(1, "/disk", 100L << 40));
        cluster.heartbeat(1, MemoryCluster.CURRENT);
        cluster.createVolume("data");
        for (int n = limit.first(); n <= limit.maximum(); n++) {
            cluster.accept(limit.request().build(cluster, n));
        }
        assertNames(limit.maximum(), refusal(limit, cluster));
    }

    private static String refusal(StatedLimits.Limit limit, MemoryCluster cluster) {
        Command command;
        try {
            command = limit.request().build(cluster, limit.maximum() + 1);
        } catch (IllegalArgumentException invalidValue) {
            return Reason.of(invalidValue);
        }
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();
        Answer answer = cluster.submit(command);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < MAX_REFUSAL_BYTES, limit.name() + ": " + allocated + " bytes");
        return assertInstanceOf(Answer.Rejected.class, answer, limit.name()).message();
    }

    private static Stream<Executable> apiChecks(TestApi api) {
        ApiClient client =
                ApiClient.of(api.url(), api.cluster.token("limits", Role.ADMIN, "", Quota.NONE));
        String volume = "{'name':'v','size':512}";
        String line = "GET /v1/volumes? HTTP/1.1";
        return Stream.of(
                () -> checkApi(500, 400, n -> client.send("GET /v1/volumes?limit=" + n)),
                () ->
                        checkApi(
                                64 << 10,
                                413,
                                n ->
                                        client.send(
                                                "POST /v1/volumes "
                                                        + volume
                                                        + " ".repeat(n - volume.length()))),
                () ->
                        checkApi(
                                16 << 10,
                                414,
                                n ->
                                        client.send(
                                                "GET /v1/volumes?"
                                                        + "&".repeat(n - line.length()))),
                () -> checkNesting(client),
                // The client's own headers take less than 256 bytes.
                () ->
                        checkApi(
                                16 << 10,
                                431,
                                n ->
                                        client.with("A", "a".repeat(n > 16 << 10 ? n : n - 256))
                                                .send("GET /v1/volumes")));
    }

    /** No route takes such a body, so only the reason of the refusal differs. */
    private static void checkNesting(ApiClient client) {
        IntFunction<ApiClient.Reply> nested =
                n -> client.send("POST /v1/volumes " + "[".repeat(n) + "]".repeat(n));
        assertFalse(nested.apply(16).text().contains("levels"));
        nested.apply(17).expectProblem(400, "INVALID", "16 levels");
    }

    private static void checkApi(int maximum, int status, IntFunction<ApiClient.Reply> request) {
        ApiClient.Reply accepted = request.apply(maximum);
        assertEquals(2, accepted.status() / 100, accepted.text());
        assertNames(maximum, request.apply(maximum + 1).expect(status).get("detail").asString());
    }

    private static void assertNames(int maximum, String refusal) {
        assertTrue(
                refusal.matches(".*\\b" + maximum + "(\\D.*)?"),
                "no " + maximum + " in: " + refusal);
    }
}
