package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/**
 * Runs some scenarios of {@code ops/faults}, and checks that no acknowledged write is lost, every
 * history is linearizable, and all mirrors are identical (P1 to P4, P7, P9, P10).
 *
 * <p>Whether it passes or fails, {@code target/faults} keeps each scenario's history, timeline and
 * longest stall, and the overall {@code summary.txt} and {@code summary.json}. {@code .ci/release}
 * runs all scenarios and checks their stall targets.
 */
@Tag("long")
class FaultsIT {

    private static final Duration LIMIT = Duration.ofMinutes(40);

    private static final Path KEPT = Path.of("target", "faults").toAbsolutePath();

    /** Plain kills and handovers are left to the other process tests. */
    private static final List<String> FULL_FORM =
            List.of(
                    "mirror-unheard",
                    "coordinator-cut",
                    "corrupted-block",
                    "resent-forwarder-frozen",
                    "mirror-frozen",
                    "metadata-leader-frozen",
                    "disk-full",
                    "mirror-drained",
                    "server-lost");

    private static final List<String> SCENARIOS =
            TestForm.choose(List.of("coordinator-cut"), TestForm.part(FULL_FORM));

    @TestFactory
    Stream<DynamicTest> losesNothing() throws IOException {
        Writer.require();
        Program.require("ip", "iproute2");
        Program.requireRoot("only root can cut links");
        List<String> command = new ArrayList<>(List.of(Path.of("faults").toAbsolutePath() + ""));
        command.addAll(List.of("--quick", "--json", "--out", KEPT.toString()));
        command.addAll(SCENARIOS);
        Path summary = KEPT.resolve("summary.json");
        Files.deleteIfExists(summary);
        // Printed first, so that the report of a failure includes it.
        System.out.println("histories and reports: " + KEPT + ", first of all summary.txt");
        try (Program faults = Program.start(command)) {
            String printed = faults.end(LIMIT);
            assertTrue(Files.exists(summary), printed);
            JsonNode report = LocalCluster.json(TestFiles.read(summary));
            assertTrue(report.get("aborted").isNull(), printed);
            List<JsonNode> results = report.get("scenarios").valueStream().toList();
            assertEquals(
                    SCENARIOS.stream().sorted().toList(),
                    results.stream()
                            .map(result -> result.get("scenario").asString())
                            .sorted()
                            .toList(),
                    printed);
            return results.stream()
                    .map(result ->
                            dynamicTest(result.get("scenario").asString(), () -> check(result)));
        }
    }

    private static void check(JsonNode result) {
        String said =
                TestFiles.read(
                        KEPT.resolve(result.get("scenario").asString()).resolve("report.txt"));
        System.out.println(said);
        assertEquals(0, result.get("failures").size(), said);
        assertTrue(result.get("mirrorsIdentical").asBoolean(), said);
        assertTrue(result.get("flushed").asInt() > 0, said);
        assertTrue(Files.exists(Path.of(result.get("history").asString())), said);
    }
}
