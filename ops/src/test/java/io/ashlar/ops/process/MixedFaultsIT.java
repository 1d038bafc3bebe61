package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a short form of {@code ops/faults mixed}, which combines rollbacks, power cuts and kills
 * with snapshots, clones and backups. {@code .ci/release} runs all steps and operations. The
 * history and the daemons' logs are kept in {@code target/mixed}.
 */
@Tag("long")
class MixedFaultsIT {

    private static final Duration LIMIT = Duration.ofMinutes(20);

    private static final String STEPS =
            "roll-back-stopped-server,duplicate-server,grow-during-snapshot,flush-long-after-power-cut,kill-servers";
    private static final String OPERATIONS =
            "snapshot,group-snapshot,clone-of-clone,delete-origin,grow,revert,incremental-backup,restore-over-volume,handover,create-encrypted";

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
                        "--steps",
                        STEPS,
                        "--operations",
                        OPERATIONS,
                        "--out",
                        Path.of("target", "mixed").toAbsolutePath().toString());
        System.out.println(printed);
        assertTrue(printed.contains("requests: all right"), printed);
    }
}
