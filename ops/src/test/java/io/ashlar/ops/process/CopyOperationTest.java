package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.cli.OptionsPage;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Fails if a command is added without deciding whether {@link SpaceIT} must run it. */
class CopyOperationTest {

    /** The commands that copy no data to a device. */
    private static final List<String> COPY_NOTHING =
            List.of(
                    "volume (create|delete|undelete|etag|export|grow|handover|label|list|override)",
                    "volume (publish|reconnect|rekey|rename|show|unpublish)",
                    "volume (protect|purge|unprotect)",
                    "snapshot (create|delete|diff|label|list|mark|schedule|schedules|unschedule)",
                    "backup (claims|create|delete|list|prune|release|repair|serve|tables|verify)",
                    "backup (schedule|schedules|unschedule|run)",
                    "replication (delete|demote|list|show)",
                    "rewrite (abandon|list)",
                    "source (abandon|list|wait)",
                    "server (list|remove|undrain|maintenance .*)",
                    "device (adopt|describe|export|grow|inspect|remove|replace|undrain|verify)",
                    "(remote|hold|job|notify|token|metadata|config|store|host-key|cluster) .*",
                    "audit|(secret|encryption) .*",
                    "machine (adopt|list|revoke-token|set|token|tokens)",
                    "init|agent|login|logout|mount|unmount|csi-failover|csi-share",
                    "bench|attach|detach|release|relay|status|explain|doctor|resume|events|top|df|safety|balance",
                    "console|support-bundle|dev|completion|names|help|train");

    /** The commands whose copies are those of a tested command: transfers, moves and restores. */
    private static final List<String> SAME_COPIES =
            List.of(
                    "replication (add|promote|rejoin|set)",
                    "device set-class|settings",
                    "source (move|skip-unreadable)",
                    "backup restore-all|join|machine remove",
                    "api|csi|runner");

    static Stream<String> commands(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName().replaceFirst("ashlar ", ""))
                : command.getSubcommands().values().stream().flatMap(CopyOperationTest::commands);
    }

    @Test
    void everyCommandThatCopiesDataHasAnOperation() {
        Pattern others =
                Pattern.compile(
                        String.join("|", COPY_NOTHING) + "|" + String.join("|", SAME_COPIES));
        assertEquals(
                commands(OptionsPage.ashlar())
                        .filter(others.asMatchPredicate().negate())
                        .distinct()
                        .sorted()
                        .toList(),
                Stream.of(CopyOperation.values())
                        .flatMap(each -> each.commands().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                "add a CopyOperation for a new command, or list the command in this test");
    }
}
