package io.ashlar.ops.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@code ops/guest-test}: virtual machines and other clients must stay attached while their
 * servers are killed. Logs are kept in {@code target/guest-test}.
 */
@Tag("long")
@Tag("exclusive")
class GuestIT {

    private static final Duration LIMIT = Duration.ofMinutes(20);

    /** The short form has the scenarios with a virtual machine. */
    private static final List<String> SCENARIOS =
            TestForm.choose(List.of("qemu-disk", "kernel-driver"), List.of("all"));

    @Test
    void clientsStayAttachedWhileServersDie() {
        Program.require("qemu-system-x86_64", "qemu-system-x86");
        Program.require("qemu-io", "qemu-utils");
        Program.require("arping", "iputils-arping");
        // Without root the script would leave out a scenario.
        Program.require(
                "root".equals(System.getProperty("user.name")), "only root can move an address");
        Program.requireFile(
                Path.of("target", "guest", "fetched"),
                "the guest's kernel: run ops/guest-test --fetch");
        String script = Path.of("guest-test").toAbsolutePath().toString();
        List<String> command =
                new ArrayList<>(List.of(script, "--quick", "--out", "target/guest-test"));
        command.addAll(SCENARIOS);
        try (Program test = Program.start(command)) {
            System.out.println(test.succeed(LIMIT));
        }
    }
}
