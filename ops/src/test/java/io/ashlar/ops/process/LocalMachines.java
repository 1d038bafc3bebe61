package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code init} and {@code join} without systemd, with a directory and six ports for each
 * machine.
 */
abstract class LocalMachines {
    static final Duration LIMIT = Duration.ofMinutes(6);

    /** A loopback address of its own keeps the ports free. */
    final String address = "127.71.%d.1".formatted(ProcessHandle.current().pid() % 256);

    @TempDir Path scratch;

    @BeforeEach
    void linkTheLauncher() throws IOException {
        Files.createSymbolicLink(scratch.resolve("bin"), Path.of("bin").toAbsolutePath());
    }

    @AfterEach
    void stop() {
        kill("node*");
        shell(
                "mkdir -p '%1$s' && cp --parents node*/*.log '%1$s'"
                        .formatted(Path.of("target/setup-logs").toAbsolutePath()));
    }

    String setup(int machine, String words) {
        return "bin/ashlar %s --dir node%d --address %s --first-port %d --device disk%d=1GiB"
                .formatted(words, machine, address, 20000 + 10 * machine, machine);
    }

    static String command(int machine, String words) {
        return "ASHLAR_CONFIG=node%d/ashlar.conf bin/ashlar %s".formatted(machine, words);
    }

    String on(int machine, String words) {
        return shell(command(machine, words));
    }

    void kill(String machines) {
        shell(
                "for pid in $(cat %s/*.pid); do ! grep -qsF \"$PWD\" /proc/$pid/cmdline || kill -KILL $pid; done"
                        .formatted(machines));
    }

    Program start(String command) {
        return Program.start(List.of("env", "-C", scratch.toString(), "bash", "-c", command));
    }

    String shell(String command) {
        try (Program program = start(command)) {
            return program.succeed(LIMIT);
        }
    }
}
