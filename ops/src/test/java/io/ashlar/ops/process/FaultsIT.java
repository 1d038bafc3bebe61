package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * One scenario of each kind in {@code ops/faults}: no acknowledged write lost, every history
 * linearizable, all mirrors identical (P1 to P4, P7, P9, P10). Whatever comes of it, {@code
 * target/faults} keeps the histories, with a time line and the longest stall of each scenario, and
 * {@code summary.txt} and {@code summary.json} of all; the test's output names them. {@code
 * .ci/release} runs all scenarios, and checks their stall targets.
 */
@Tag("long")
class FaultsIT {

    private static final Duration LIMIT = Duration.ofMinutes(40);

    private static final Path KEPT = Path.of("target", "faults").toAbsolutePath();

    /** Plain kills and handovers are left to the other process tests. */
    private static final List<String> SCENARIOS =
            List.of(
                    "mirror-frozen",
                    "mirror-unheard",
                    "coordinator-cut",
                    "metadata-leader-frozen",
                    "corrupted-block",
                    "resent-forwarder-frozen",
                    "disk-full",
                    "mirror-drained",
                    "server-lost");

    @TestFactory
    Stream<DynamicTest> losesNothing() throws IOException {
        Writer.require();
        Program.require("ip", "iproute2");
        Program.require("root".equals(System.getProperty("user.name")), "only root can cut links");
        List<String> command = new ArrayList<>(List.of(Path.of("faults").toAbsolutePath() + ""));
        command.addAll(List.of("--quick", "--json", "--out", KEPT.toString()));
        command.addAll(SCENARIOS);
        Path summary = KEPT.resolve("summary.json");
        Files.deleteIfExists(summary);
        // Before anything can go wrong, so that it is in the report of a failure, too.
        System.out.println("histories and reports: " + KEPT + ", first of all summary.txt");
        try (Program faults = Program.start(command)) {
            String printed = faults.end(LIMIT);
            assertTrue(Files.exists(summary), printed);
            JsonNode report = LocalCluster.json(read(summary));
            assertTrue(report.get("aborted").isNull(), printed);
            List<JsonNode> results = report.get("scenarios").valueStream().toList();
            assertEquals(
                    SCENARIOS.stream().sorted().toList(),
                    results.stream()
                            .map(result -> result.get("scenario").asText())
                            .sorted()
                            .toList(),
                    printed);
            return results.stream()
                    .map(result ->
                            dynamicTest(result.get("scenario").asText(), () -> check(result)));
        }
    }

    private static void check(JsonNode result) {
        String said = read(KEPT.resolve(result.get("scenario").asText()).resolve("report.txt"));
        System.out.println(said);
        assertEquals(0, result.get("failures").size(), said);
        assertTrue(result.get("mirrorsIdentical").asBoolean(), said);
        assertTrue(result.get("flushed").asInt() > 0, said);
        assertTrue(Files.exists(Path.of(result.get("history").asText())), said);
    }

    private static String read(Path path) {
        try {
            return Files.readString(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
