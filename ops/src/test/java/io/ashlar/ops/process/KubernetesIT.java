package io.ashlar.ops.process;

import java.nio.file.Path;
import java.time.Duration;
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
    private static final List<String> SCENARIOS =
            List.of("manifests", "install", "examples", "closed");

    @Test
    void theChartServesPods() {
        Program.requireRoot("only root can run a Kubernetes node");
        Program.require("mmdebstrap", "mmdebstrap");
        Program.require("umoci", "umoci");
        Program.require("containerd", "containerd");
        Program.requireFile(
                Path.of("target", "kubernetes-tools", "fetched"),
                "Kubernetes: run ops/testing/run kubernetes --fetch");
        Program.run(LIMIT, Path.of("image", "build").toAbsolutePath().toString());

        Program.runScenarios(LIMIT, "kubernetes", SCENARIOS);
    }
}
