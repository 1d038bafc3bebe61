package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The JVM exits if the objects of the AOT cache do not fit into its initial heap. */
@Tag("long")
class MemoryLimitIT {
    @Test
    void everyRoleStartsInASmallContainer() {
        for (String command :
                List.of(
                        "status",
                        "agent",
                        "csi",
                        "attach",
                        "relay",
                        "backup",
                        "runner",
                        "api",
                        "metadata",
                        "server")) {
            String printed =
                    Program.run(
                            Duration.ofMinutes(1),
                            "env",
                            "ASHLAR_MEMORY_MIB=256",
                            "ASHLAR_JAVA_OPTS=-XX:MaxRAM=256m",
                            "bin/ashlar",
                            command,
                            "--version");
            assertEquals("ashlar " + Version.CURRENT, printed.strip(), command);
        }
    }

    @Test
    void theUsersInitialHeapMayBeTooSmallForTheCache() {
        for (String setting :
                List.of(
                        "ASHLAR_JAVA_OPTS=-Xms8m",
                        "ASHLAR_JAVA_OPTS=-XX:InitialHeapSize=8m",
                        "JAVA_TOOL_OPTIONS=-Xms8m")) {
            String printed =
                    Program.run(Duration.ofMinutes(1), "env", setting, "bin/ashlar", "--version");
            assertEquals("ashlar " + Version.CURRENT, printed.lines().toList().getLast(), setting);
        }
    }
}
