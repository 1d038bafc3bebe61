package io.ashlar.ops.cli;

import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.DevClusters;
import io.ashlar.ops.cli.session.Session;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * Builds picocli's model for only the subcommands that the given arguments need. That shortens
 * start-up, because building the model of all subcommands takes a third of a second.
 */
final class Subcommands {
    /** The global options that take a value. */
    private static final Set<String> COMMON = Set.of("--metadata", "--tls", "-o", "--output");

    /** The commands that need the whole command tree. */
    private static final Set<String> NEED_ALL = Set.of("config", "completion", "train");

    /** Matches the daemon options that take a value. */
    private static final Pattern VALUED = Pattern.compile("--(?!help|version)[a-z]");

    private Subcommands() {}

    /**
     * Returns the subcommand that the arguments name. If that is unclear, it returns all
     * subcommands, in the order of the help text.
     */
    static List<Object> neededFor(
            String[] arguments,
            Session session,
            DevClusters devClusters,
            PrintWriter out,
            PrintWriter err) {
        Map<String, Supplier<Object>> all = new LinkedHashMap<>();
        all.put("volume", () -> new VolumeCommands(session, err));
        all.put("snapshot", () -> new SnapshotCommands(session, err, Confirmation.onTerminal()));
        all.put(
                "backup",
                () ->
                        ScheduledBackupCommands.addTo(
                                new BackupCommands(session, err, Confirmation.onTerminal()),
                                session,
                                err));
        all.put("replication", () -> new ReplicationCommands(session));
        all.put("remote", () -> new RemoteCommands(session));
        all.put("rewrite", () -> new RewriteCommands(session, err));
        all.put("hold", () -> new HoldCommands(session));
        all.put("bench", () -> new BenchCommand(session, err));
        all.put("attach", () -> new AttachCommand(session));
        all.put("detach", () -> new DetachCommand(session));
        all.put(
                "server",
                () ->
                        daemon(
                                new ServerCommand(session),
                                arguments,
                                new MaintenanceCommands(session)));
        all.put("status", () -> new StatusCommand(session));
        all.put("explain", () -> new ExplainCommand(session));
        all.put("doctor", () -> new DoctorCommand(session));
        all.put("resume", () -> new ResumeCommand(session, err, Confirmation.onTerminal()));
        all.put("events", () -> new EventsCommand(session));
        all.put("top", () -> new TopCommand(session));
        all.put("df", () -> new DfCommand(session));
        all.put("console", () -> new ConsoleCommand(session));
        all.put("api", () -> new ApiCommand(session));
        all.put("job", () -> new JobCommands(session));
        all.put("csi", () -> new CsiCommand(session));
        all.put("device", () -> new DeviceCommands(session));
        all.put("mirror", () -> new MirrorCommands(session));
        all.put("balance", () -> new BalanceCommand(session));
        all.put("settings", () -> new SettingsCommand(session));
        all.put("token", () -> new TokenCommands(session, err));
        all.put("metadata", () -> daemon(new MetadataCommand(session), arguments));
        all.put("runner", () -> new RunnerCommand(session));
        all.put("dev", () -> new DevCommand(session, devClusters, out));
        all.put("train", () -> new TrainCommand(session, err));
        all.put("config", () -> new ConfigCommands(session));
        all.put("completion", () -> new CompletionCommand(session));

        if (List.of(arguments).equals(List.of("--version"))) {
            return List.of();
        }
        return firstWord(arguments)
                .filter(word -> !NEED_ALL.contains(word))
                .map(all::get)
                .map(named -> List.of(named.get()))
                .orElseGet(() -> all.values().stream().map(Supplier::get).toList());
    }

    /**
     * Builds a daemon's command. If the daemon itself will run, its subcommands are omitted to save
     * start-up time.
     */
    private static CommandLine daemon(Object command, String[] arguments, Object... groups) {
        CommandLine daemon = new CommandLine(command);
        boolean runs =
                firstWord(arguments).equals(Optional.of(daemon.getCommandName()))
                        && onlyValuesFrom(firstWordAt(arguments) + 1, arguments);
        if (!runs) {
            daemon.getCommandSpec().addMethodSubcommands();
            List.of(groups).forEach(daemon::addSubcommand);
        }
        return daemon;
    }

    /**
     * Returns whether the arguments from {@code first} on consist of one or more options with
     * values, and nothing else.
     */
    private static boolean onlyValuesFrom(int first, String[] arguments) {
        int at = first;
        while (at < arguments.length && VALUED.matcher(arguments[at]).lookingAt()) {
            at += arguments[at].contains("=") ? 1 : 2;
        }
        return at == arguments.length && at > first;
    }

    private static Optional<String> firstWord(String[] arguments) {
        int at = firstWordAt(arguments);
        return at < arguments.length ? Optional.of(arguments[at]) : Optional.empty();
    }

    private static int firstWordAt(String[] arguments) {
        int at = 0;
        while (at < arguments.length && COMMON.contains(arguments[at])) {
            at += 2;
        }
        return at;
    }
}
