package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a short form of {@code ops/faults mixed}, which combines rollbacks, power cuts and kills
 * with snapshots, clones and backups. The full form adds mirror moves, damage, partitions, nearly
 * full devices and interrupted rewrites. {@code .ci/release} runs all steps and operations. The
 * history and the daemons' logs are kept in {@code target/mixed*}.
 */
@Tag("long")
class MixedFaultsIT {

    private static final Duration LIMIT = Duration.ofMinutes(20);

    private static final String STEPS =
            "roll-back-stopped-server,duplicate-server,grow-during-snapshot,flush-long-after-power-cut,resume-after-power-cut,kill-servers";
    private static final String OPERATIONS =
            "snapshot,group-snapshot,clone-of-clone,delete-origin,grow,revert,incremental-backup,restore-over-volume,handover,create-encrypted";

    @Test
    void returnsNoWrongByteWhereFeaturesAndFaultsMeet() {
        run("mixed", STEPS, OPERATIONS);
    }

    @Test
    @Tag("full")
    void returnsNoWrongByteWhileMirrorsMoveAndServersReboot() {
        run(
                "mixed-moves",
                "reboot-in-maintenance,keep-last-path,balance-through-kills",
                "move-mirror,drain-device,set-min-copies,flatten,undelete");
    }

    @Test
    @Tag("full")
    void destroysNothingWhileItRecovers() {
        run(
                "mixed-recovery",
                "damage-blocks,damage-before-move,partition-servers,partition-cluster,repair-on-nearly-full-devices",
                "interrupt-revert,interrupt-import,interrupt-restore,interrupt-restore-as-new-volume,clone,move-mirror");
    }

    @Test
    @Tag("full")
    void reportsTrueHealth() {
        run(
                "mixed-health",
                "health-under-lasting-faults,resume-after-power-cut,kill-servers",
                "clone");
    }

    private static void run(String directory, String steps, String operations) {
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
                        steps,
                        "--operations",
                        operations,
                        "--out",
                        Path.of("target", directory).toAbsolutePath().toString());
        System.out.println(printed);
        assertTrue(printed.contains("requests: all right"), printed);
    }
}
