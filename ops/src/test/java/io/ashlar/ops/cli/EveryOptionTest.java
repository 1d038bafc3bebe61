package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.session.Session;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Passes a valid value to every option and parameter of every command. The cases are generated from
 * the command tree. Each command then runs until it needs a cluster or the content of a file.
 */
class EveryOptionTest {

    /** These start daemons, use this machine's kernel or open connections of their own. */
    private static final Set<String> ONLY_PARSED =
            Set.of(
                    "api",
                    "attach",
                    "console",
                    "csi",
                    "csi-failover",
                    "csi-share",
                    "detach",
                    "dev",
                    "doctor",
                    "init",
                    "relay",
                    "join",
                    "metadata",
                    "metadata add",
                    "metadata remove",
                    "metadata transfer",
                    "mount",
                    "unmount",
                    "runner",
                    "server",
                    "support-bundle",
                    "train");

    /** Options that are required without being declared so, or whose default is a real path. */
    private static final Map<String, String> ALWAYS_GIVEN =
            Map.of(
                    "config init",
                    "--to",
                    "csi",
                    "--endpoint",
                    "backup prune",
                    "--keep",
                    "store rewind",
                    "--as-of");

    private static final Set<String> REPLACE_PARAMETERS =
            Set.of("--label", "--all", "--move-schedules");

    /** What these options need instead of their command's usual parameter. */
    private static final Map<String, String> LAST_WORD =
            Map.of(
                    "backup delete --unfinished",
                    "db",
                    "replication demote --remote",
                    "--all",
                    "replication promote --remote",
                    "--all");

    private static final String ADDRESS = "127.0.0.1:1";

    private final StringWriter printed = new StringWriter();

    /** Building a command tree takes far longer than running a command. */
    private final Map<String, CommandLine> trees = new HashMap<>();

    @TempDir private Path scratch;

    @TestFactory
    Stream<DynamicTest> acceptsAValidValue() {
        List<ArgSpec> arguments =
                HelpTest.withSubcommands(OptionsPage.ashlar())
                        .distinct()
                        .flatMap(command -> command.getCommandSpec().args().stream())
                        .filter(argument -> !argument.inherited() && !printsHelp(argument))
                        .toList();
        assertTrue(arguments.size() > 400, () -> arguments.size() + " options and parameters");
        return arguments.stream()
                .map(argument ->
                        dynamicTest(
                                argument.command().qualifiedName() + " " + name(argument),
                                () -> pass(argument)));
    }

    private void pass(ArgSpec argument) throws IOException {
        String command = argument.command().qualifiedName().replaceFirst("ashlar ?", "");
        String[] words = words(command, argument, Files.createTempDirectory(scratch, ""));
        printed.getBuffer().setLength(0);
        CommandLine ashlar =
                trees.computeIfAbsent(
                        command.replaceFirst(" .*", ""), _ -> withoutCluster(words[0]));
        List<String> matched = new ArrayList<>();
        ashlar.setExecutionStrategy(parsed -> {
            for (ParseResult level = parsed; level != null; level = level.subcommand()) {
                level.matchedArgs().forEach(each -> matched.add(name(each)));
            }
            return command.isEmpty() || ONLY_PARSED.contains(command)
                    ? ExitCode.OK
                    : new CommandLine.RunLast().execute(parsed);
        });

        int code = ashlar.execute(words);

        String result = String.join(" ", words) + ": " + printed;
        assertTrue(matched.contains(name(argument)), result);
        assertNotEquals(ExitCode.USAGE, code, result);
        assertFalse(printed.toString().contains("internal error"), result);
    }

    private CommandLine withoutCluster(String subcommand) {
        CommandRunner runner = new CommandRunner();
        runner.environment.put(Session.GROUP_VARIABLE, ADDRESS);
        runner.connector =
                (_, _) -> {
                    throw new StorageException(ErrorCode.INVALID, "this test has no cluster");
                };
        return runner.commandLine(printed, printed, subcommand);
    }

    /** Returns a command line with this argument and all that it needs. */
    private static String[] words(String command, ArgSpec argument, Path directory) {
        CommandSpec spec = argument.command();
        List<String> words =
                new ArrayList<>(List.of((command.isEmpty() ? "status" : command).split(" ")));
        for (OptionSpec option : spec.options()) {
            if (option.equals(argument)
                    || option.required()
                    || name(option).equals(ALWAYS_GIVEN.get(command))) {
                words.add(
                        option.arity().max() == 0
                                ? name(option)
                                : name(option) + "=" + value(option, directory));
            }
        }
        if (spec.mixins().values().stream()
                .anyMatch(options -> describesLiveImport(options, argument))) {
            words.add("--live");
        }
        spec.positionalParameters().stream()
                .filter(parameter ->
                        parameter.required() || !REPLACE_PARAMETERS.contains(name(argument)))
                .forEach(parameter -> words.add(value(parameter, directory)));
        Optional.ofNullable(LAST_WORD.get(command + " " + name(argument)))
                .ifPresent(word -> words.set(words.size() - 1, word));
        return words.toArray(String[]::new);
    }

    private static boolean describesLiveImport(CommandSpec options, ArgSpec argument) {
        return options.findOption("--live") != null
                && options.args().contains(argument)
                && !name(argument).equals("--live");
    }

    private static String value(ArgSpec argument, Path directory) {
        Class<?> type = argument.auxiliaryTypes()[0];
        if (type.isEnum()) {
            return type.getEnumConstants()[0].toString();
        }
        return switch (type.getSimpleName()) {
            case "String" -> text(argument.paramLabel(), directory);
            case "boolean", "Boolean" -> "true";
            case "int", "Integer", "long", "Long", "double", "Double" ->
                    argument.paramLabel().equals("BYTES") ? "4096" : "2";
            case "Path", "DeviceConfig" -> directory.toString();
            case "ByteSize" -> "1GiB";
            case "Duration" -> "1min";
            case "Period" -> "1d";
            case "LocalTime" -> "02:30";
            case "Instant" -> "2027-01-04T02:00:00Z";
            case "HostPort" -> ADDRESS;
            case "PeerAddress", "PeerList" -> "m1@" + ADDRESS;
            case "NbdDevice" -> "/dev/nbd0";
            case "ServerId" -> "s1";
            case "DeviceClass" -> "ssd";
            case "SnapshotName" -> "db@monday";
            case "VolumeSpec" -> "db:1GiB";
            case "UUID" -> "00000000-0000-4000-8000-000000000001";
            default -> throw new AssertionError("this test has no sample of " + type);
        };
    }

    /** Returns a value for a string that the command parses itself. */
    private static String text(String label, Path directory) {
        return switch (label) {
            case "STORE", "FILE", "DIR" -> directory.toString();
            case "KEY=VALUE" -> "tier=gold";
            case "NAME=BYTES" -> "db=4096";
            case "NAME:SETTING=VALUE" -> "db:min-copies=2";
            case "VOLUME@NAME", "VOLUME[@NAME]" -> "db@monday";
            case "DURATION" -> "2s";
            case "PERIOD", "PERIOD|off" -> "1d";
            case "SIZE" -> "1GiB";
            case "URL" -> "https://" + ADDRESS;
            case "HOST" -> "127.0.0.1";
            case "NQN" -> "nqn.2014-08.org.example:host";
            case "ROLE" -> "viewer";
            case "FORMAT" -> "raw";
            case "COMMAND" -> "server";
            case "SHELL" -> "bash";
            default -> label.contains("|") ? label.substring(0, label.indexOf('|')) : "db";
        };
    }

    private static boolean printsHelp(ArgSpec argument) {
        return argument instanceof OptionSpec option
                && (option.usageHelp() || option.versionHelp());
    }

    private static String name(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }
}
