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

    private static final List<String> SHORT_FORM = List.of("manifests", "install", "examples");

    private static final List<String> FULL_FORM_ONLY =
            List.of(
                    "pod-deletions-on-one-node",
                    "upgrade",
                    "readable-master-key",
                    "unreachable-metadata",
                    "pod-deletions",
                    "growth-and-raw-block",
                    "claim-to-pod",
                    "group-snapshots",
                    "drain",
                    "topology",
                    "reinstall",
                    "upgrade-from-release",
                    "no-nbd-module");

    /** These leave a runner installed, which the other scenarios do not expect. */
    private static final List<String> LAST =
            TestForm.choose(
                    List.of("backup-examples"),
                    List.of(
                            "backup-examples",
                            "backup-by-label",
                            "missing-backup-store",
                            "restore-into-new-cluster"));

    @Test
    void theChartServesPodsThroughRestarts() {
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

        List<String> scenarios = new ArrayList<>(SHORT_FORM);
        scenarios.addAll(TestForm.choose(List.of(), FULL_FORM_ONLY));
        scenarios.addAll(LAST);
        List<String> command = new ArrayList<>(scenarios);
        command.addAll(
                0, List.of(Path.of("testing/run").toAbsolutePath().toString(), "kubernetes"));
        String printed = Program.run(LIMIT, command.toArray(String[]::new));
        System.out.println(printed);
        assertEquals(
                scenarios,
                printed.lines()
                        .filter(line -> line.contains(" passed in "))
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .toList(),
                printed);
    }
}
