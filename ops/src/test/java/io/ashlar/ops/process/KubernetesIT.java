package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Builds the image, and runs {@code ops/testing/run kubernetes}: the Helm chart on a real
 * Kubernetes with three nodes. Logs are kept in {@code target/kubernetes-test}.
 */
@Tag("long")
@Tag("exclusive")
class KubernetesIT {

    private static final Duration LIMIT = Duration.ofMinutes(45);

    /** {@code .ci/release} runs all scenarios. */
    private static final List<String> SCENARIOS = List.of("manifests", "install", "examples");

    @Test
    void theChartServesPods() {
        Program.require(
                "root".equals(System.getProperty("user.name")),
                "only root can run a Kubernetes node");
        Program.require("mmdebstrap", "mmdebstrap");
        Program.require("umoci", "umoci");
        Program.require("containerd", "containerd");
        Program.requireFile(
                Path.of("target", "kubernetes-tools", "fetched"),
                "Kubernetes: run ops/testing/run kubernetes --fetch");
        Program.run(LIMIT, Path.of("image", "build").toAbsolutePath().toString());

        List<String> command = new ArrayList<>(SCENARIOS);
        command.addAll(
                0, List.of(Path.of("testing/run").toAbsolutePath().toString(), "kubernetes"));
        String printed = Program.run(LIMIT, command.toArray(String[]::new));
        System.out.println(printed);
        assertEquals(
                SCENARIOS,
                printed.lines()
                        .filter(line -> line.contains(" passed in "))
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .toList(),
                printed);
    }
}
