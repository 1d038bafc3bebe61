package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One pass of {@code ops/faults mixed}: every operation and every fault at least once, compared
 * with a model. The history and the daemons' logs stay in {@code target/mixed}.
 */
@Tag("long")
class MixedFaultsIT {

    private static final Duration LIMIT = Duration.ofMinutes(40);

    @Test
    void returnsNoWrongByteWhereFeaturesAndFaultsMeet() {
        Writer.require();
        Program.require("ip", "iproute2");
        Program.require("xfs_io", "xfsprogs");
        Program.require(
                System.getProperty("user.name").equals("root"),
                "mounting file systems on loop devices needs root");
        String printed =
                Program.run(
                        LIMIT,
                        Path.of("faults").toAbsolutePath().toString(),
                        "mixed",
                        "--seed",
                        "1",
                        "--out",
                        Path.of("target", "mixed").toAbsolutePath().toString());
        System.out.println(printed);
        assertTrue(printed.contains("requests: all right"), printed);
    }
}
