package io.ashlar.ops.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@code ops/testing/run s3}: the backup commands against MinIO and Garage, behind a proxy
 * that injects faults. Logs are kept in {@code target/s3-test}.
 */
@Tag("long")
class BackupS3IT {

    private static final Duration LIMIT = Duration.ofMinutes(20);

    private static final List<String> FULL_FORM =
            List.of(
                    "slow-downs-and-lost-replies",
                    "outage-during-a-backup",
                    "missing-and-truncated-pack",
                    "resume-after-a-kill",
                    "prune-and-create-together",
                    "wrong-settings",
                    "named-store",
                    "locked-bucket",
                    "rewound-bucket",
                    "first-read");

    private static final List<String> SCENARIOS =
            TestForm.choose(
                    List.of("slow-downs-and-lost-replies", "resume-after-a-kill", "locked-bucket"),
                    FULL_FORM);

    @Test
    void backupsSurviveTheFaultsOfRealServers() {
        Program.require("nbdcopy", "libnbd-bin");
        Program.require("ip", "iproute2");
        Program.requireRoot("only root can create a network namespace");
        Program.requireFile(
                Path.of("target", "s3-servers", "fetched"),
                "MinIO and Garage: run ops/testing/run s3 --fetch");
        Program.runScenarios(LIMIT, "s3", SCENARIOS);
    }
}
