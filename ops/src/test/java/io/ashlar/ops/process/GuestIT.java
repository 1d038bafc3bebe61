package io.ashlar.ops.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@code ops/guest-test}: virtual machines must stay attached while their servers are killed.
 * They use Linux's NBD driver through the CSI node plugin, and its NVMe driver. A late NVMe write
 * must have no effect. Logs are kept in {@code target/guest-test}.
 */
@Tag("long")
@Tag("exclusive")
class GuestIT {

    private static final Duration LIMIT = Duration.ofMinutes(30);

    /** They share one cluster. {@code .ci/release} runs all scenarios, without {@code --quick}. */
    private static final List<String> SCENARIOS = List.of("csi-node", "nvme");

    @Test
    void clientsStayAttachedWhileServersDie() {
        Program.require("qemu-system-x86_64", "qemu-system-x86");
        Program.requireRoot("only root can create network namespaces");
        Program.requireFile(
                Path.of("target", "guest-nvme", "systemd.fetched"),
                "the guest's kernel and programs: run ops/guest-test --fetch");
        String script = Path.of("guest-test").toAbsolutePath().toString();
        List<String> command =
                new ArrayList<>(List.of(script, "--quick", "--out", "target/guest-test"));
        command.addAll(SCENARIOS);
        try (Program test = Program.start(command)) {
            System.out.println(test.succeed(LIMIT));
        }
    }
}
