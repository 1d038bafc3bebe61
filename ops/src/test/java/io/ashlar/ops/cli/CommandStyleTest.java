package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.ashlar.common.config.Period;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks the style rules of the command line, with one case for each command in the tree. {@link
 * EveryOptionTest} passes a value with a unit to each duration.
 */
class CommandStyleTest extends OnFakeSite {

    /** The commands without {@code --wait}. Any other command must be {@code LongRunning}. */
    private static final String NOT_LONG =
            String.join(
                    "|",
                    // These end within seconds.
                    ".* (list|show|schedules?|unschedule|label|clone|delete|remove|release|undrain)",
                    "login|logout|release|relay|support-bundle|cluster finalize",
                    "volume (create|etag|grow|handover|override|purge|reconnect|rekey|rename)",
                    "volume (undelete|(un)?protect|(un)?publish)|snapshot (diff|mark)|(un)?mount",
                    "store (add|set|kit|confirm|verification)|notify (add|test)",
                    "backup (claims|tables)|replication (demote|set|test)|rewrite abandon",
                    "host-key (create|rotate|confirm)|secret reseal|encryption (kit|confirm|import)",
                    "source (move|skip-unreadable|abandon)",
                    "machine (adopt|revoke-token|set|tokens?)",
                    "device (adopt|describe|grow|inspect|replace|set-class)",
                    "metadata (add|check|export|import|override|readdress|rebuild|transfer)",
                    "remote (add|set)|token (create|renew|revoke)|config (check|example|init)",
                    "init|detach|status|explain|audit|doctor|resume|df|safety|balance|settings|completion|names",
                    // These run for as long as the user wants.
                    "backup serve|agent|attach|api|csi(-failover|-share)?|runner|console|dev|train|bench|events|top");

    private static final Pattern DESCRIBES_DURATION =
            Pattern.compile("(?i)timeout|delay|interval|duration|how long|seconds|minutes|-every");

    /** The labels that name nothing which exists in the cluster. */
    private static final Set<String> NOT_COMPLETED = Set.of("volume create NAME", "dev NAME:SIZE");

    private static final Pattern TIME_WITHOUT_ZONE =
            Pattern.compile("\\d\\d:\\d\\d:\\d\\d[.\\d]*+(?!Z| UTC)");

    @TestFactory
    Stream<DynamicTest> everyCommandFollowsTheRules(@TempDir Path directory) throws IOException {
        Path store = Files.createDirectory(directory.resolve("store"));
        ashlar("store add main " + store + " --save-kit " + directory.resolve("kit"));
        create("db", 3);
        ashlar("snapshot create db@monday");
        ashlar("snapshot schedule db --every 1d --keep 1");
        ashlar("backup schedule db --every 1d --store /backups");
        ashlar("token create viewer --role viewer");
        site.stop("server-3");
        assertContains(ashlar("events"), " UTC");

        CommandLine root = OptionsPage.ashlar();
        String help = root.getUsageMessage(Ansi.OFF);
        assertContains(help, "\nUse volumes:\n  volume ");
        return HelpTest.withSubcommands(root)
                .skip(1)
                .map(CommandLine::getCommandSpec)
                .map(command ->
                        dynamicTest(
                                name(command),
                                () -> {
                                    isInOneHelpGroup(command, help);
                                    canWaitIfLong(command);
                                    command.options().forEach(CommandStyleTest::acceptsUnits);
                                    command.args().forEach(CommandStyleTest::completesNames);
                                    printsZones(command);
                                }));
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring("ashlar ".length());
    }

    private static void isInOneHelpGroup(CommandSpec command, String help) {
        String start = "  " + name(command).replaceFirst(" .*", "") + " ";
        assertEquals(
                command.usageMessage().hidden() ? 0 : 1,
                help.lines().filter(line -> line.startsWith(start)).count(),
                "add the command to HelpGroups");
    }

    private static void canWaitIfLong(CommandSpec command) {
        boolean isLong = command.subcommands().isEmpty() && !name(command).matches(NOT_LONG);
        assertEquals(
                List.of(isLong, isLong, isLong),
                List.of(
                        WaitOptions.operation(command.commandLine()).isPresent(),
                        command.findOption("--wait") != null,
                        command.findOption("--no-wait") != null),
                "add @LongRunning, or list the command in NOT_LONG");
    }

    private static void acceptsUnits(OptionSpec option) {
        String text =
                option.longestName()
                        + " "
                        + option.paramLabel()
                        + " "
                        + List.of(option.description());
        Class<?> type = option.auxiliaryTypes()[0];
        if (type == Duration.class
                || type == Period.class
                || (option.arity().max() > 0 && DESCRIBES_DURATION.matcher(text).find())) {
            assertTrue(option.paramLabel().matches("DURATION|PERIOD(\\|off)?"), text);
            assertFalse(type.isPrimitive() || Number.class.isAssignableFrom(type), text);
        }
    }

    private static void completesNames(ArgSpec argument) {
        String label = argument.paramLabel();
        String text = name(argument.command()) + " " + label;
        boolean isName =
                label.matches(".*(VOLUME|SNAPSHOT|SERVER).*")
                        || (argument instanceof OptionSpec option
                                ? option.longestName().matches("--(volume|snapshot|server)")
                                        && label.contains("NAME")
                                : text.matches("(volume|snapshot|server) .* NAME"));
        if (isName) {
            assertEquals(NOT_COMPLETED.contains(text), NameKind.of(argument).isEmpty(), text);
        }
    }

    /** Runs the commands that only read. {@code ArrowsTest} keeps local times out of the others. */
    private void printsZones(CommandSpec command) {
        if (name(command).matches(".* (list|schedules)|events|explain|df|balance")
                && command.args().stream().noneMatch(ArgSpec::required)) {
            String output = ashlar(name(command));
            assertFalse(TIME_WITHOUT_ZONE.matcher(output).find(), output);
            assertTrue(
                    !output.matches("(?s).* \\d\\d:\\d\\d\\s.*") || output.contains("(UTC)"),
                    output);
        }
    }
}
