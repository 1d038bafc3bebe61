package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a new user's first commands with {@code ashlar dev}. The checks are in the script. */
class DevClusterIT {

    @Test
    void commandsFindOnlyThisUsersRunningDevClusterInAnyLocale(@TempDir Path scratch) {
        Program.require("ip", "iproute2");
        Program.requireRoot("only root can make a network");
        String printed =
                Program.run(
                        Duration.ofMinutes(10),
                        "unshare",
                        "--net",
                        "src/test/sh/finds-the-dev-cluster",
                        "bin/ashlar",
                        scratch.toString());
        assertTrue(printed.endsWith("all checks passed\n"), printed);
    }
}
