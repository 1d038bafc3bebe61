package io.ashlar.ops.cli;

import io.ashlar.ops.backup.cli.BackupCommands;
import io.ashlar.ops.backup.cli.CopyCommand;
import io.ashlar.ops.backup.cli.RewindCommand;
import io.ashlar.ops.backup.cli.RewriteCommands;
import io.ashlar.ops.backup.cli.ScheduledBackupCommands;
import io.ashlar.ops.backup.cli.SourceCommands;
import io.ashlar.ops.backup.cli.StoreCommands;
import io.ashlar.ops.cli.config.TrustedNetworkOption;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.DevClusters;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.cli.AuditCommand;
import io.ashlar.ops.health.cli.DoctorCommand;
import io.ashlar.ops.health.cli.EventsCommand;
import io.ashlar.ops.health.cli.ExplainCommand;
import io.ashlar.ops.health.cli.NotifyCommands;
import io.ashlar.ops.health.cli.SafetyCommand;
import io.ashlar.ops.health.cli.StatusCommand;
import io.ashlar.ops.health.cli.TopCommand;
import io.ashlar.ops.host.cli.AttachCommand;
import io.ashlar.ops.host.cli.DetachCommand;
import io.ashlar.ops.host.cli.HostKeyCommands;
import io.ashlar.ops.host.cli.MountCommand;
import io.ashlar.ops.host.cli.RelayCommand;
import io.ashlar.ops.host.cli.UnmountCommand;
import io.ashlar.ops.kubernetes.cli.CsiCommand;
import io.ashlar.ops.kubernetes.cli.CsiFailoverCommand;
import io.ashlar.ops.kubernetes.cli.CsiShareCommand;
import io.ashlar.ops.machine.cli.BalanceCommand;
import io.ashlar.ops.machine.cli.ClusterCommands;
import io.ashlar.ops.machine.cli.ConfigCommands;
import io.ashlar.ops.machine.cli.DeviceCommands;
import io.ashlar.ops.machine.cli.DfCommand;
import io.ashlar.ops.machine.cli.InitCommand;
import io.ashlar.ops.machine.cli.JoinCommand;
import io.ashlar.ops.machine.cli.MachineCommands;
import io.ashlar.ops.machine.cli.MaintenanceCommands;
import io.ashlar.ops.machine.cli.MetadataCommand;
import io.ashlar.ops.machine.cli.MirrorCommands;
import io.ashlar.ops.machine.cli.ResumeCommand;
import io.ashlar.ops.machine.cli.ServerCommand;
import io.ashlar.ops.replication.cli.RemoteCommands;
import io.ashlar.ops.replication.cli.ReplicationCommands;
import io.ashlar.ops.secret.cli.SecretCommands;
import io.ashlar.ops.snapshot.cli.HoldCommands;
import io.ashlar.ops.snapshot.cli.SnapshotCommands;
import io.ashlar.ops.volume.cli.EncryptionCommands;
import io.ashlar.ops.volume.cli.ReleaseCommand;
import io.ashlar.ops.volume.cli.SettingsCommand;
import io.ashlar.ops.volume.cli.VolumeCommands;
import java.io.PrintWriter;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Builds picocli's model for only the subcommands that the given arguments need. That shortens
 * start-up, because building the model of all subcommands takes a third of a second. A command with
 * many subcommands sets {@code addMethodSubcommands = false}, and gets them here.
 */
final class Subcommands {
    /** The global options that take a value. */
    private static final Set<String> COMMON = Set.of("--metadata", "--tls", "-o", "--output");

    /** The commands that need the whole command tree. */
    private static final Set<String> NEED_ALL = Set.of("config", "completion", "train");

    /** The daemons that also have subcommands. */
    private static final Set<String> DAEMONS = Set.of("server", "metadata");

    /** Matches the daemon options that take a value. */
    private static final Pattern VALUED = Pattern.compile("--(?!help|version)[a-z]");

    private Subcommands() {}

    /** Adds the subcommand that the arguments name, or all if that is unclear. */
    static void addTo(
            CommandLine ashlar,
            String[] arguments,
            Session session,
            Map<String, String> environment,
            DevClusters devClusters,
            PrintWriter out,
            PrintWriter err) {
        session.err(err);
        Map<String, Supplier<Object>> all = new LinkedHashMap<>();
        all.put("volume", () -> new VolumeCommands(session));
        all.put("snapshot", () -> new SnapshotCommands(session, Confirmation.onTerminal()));
        all.put("backup", () -> new BackupCommands(session, Confirmation.onTerminal()));
        all.put("store", () -> new StoreCommands(session));
        all.put("replication", () -> new ReplicationCommands(session));
        all.put("remote", () -> new RemoteCommands(session));
        all.put("source", () -> new SourceCommands(session));
        all.put("rewrite", () -> new RewriteCommands(session));
        all.put("hold", () -> new HoldCommands(session));
        all.put("bench", () -> new BenchCommand(session));
        all.put("mount", () -> new MountCommand(session));
        all.put("unmount", () -> new UnmountCommand(session));
        all.put("relay", () -> new RelayCommand(session));
        all.put("attach", () -> new AttachCommand(session));
        all.put("detach", () -> new DetachCommand(session));
        all.put("release", () -> new ReleaseCommand(session, Confirmation.onTerminal()));
        all.put("server", () -> new ServerCommand(session));
        all.put("cluster", () -> new ClusterCommands(session));
        all.put("status", () -> new StatusCommand(session));
        all.put("explain", () -> new ExplainCommand(session));
        all.put("doctor", () -> new DoctorCommand(session));
        all.put("support-bundle", () -> new SupportBundleCommand(session, environment));
        all.put("resume", () -> new ResumeCommand(session, Confirmation.onTerminal()));
        all.put("events", () -> new EventsCommand(session));
        all.put("audit", () -> new AuditCommand(session));
        all.put("notify", () -> new NotifyCommands(session));
        all.put("top", () -> new TopCommand(session));
        all.put("safety", () -> new SafetyCommand(session));
        all.put("df", () -> new DfCommand(session));
        all.put("console", () -> new ConsoleCommand(session));
        all.put("api", () -> new ApiCommand(session));
        all.put("job", () -> new JobCommands(session));
        all.put("csi", () -> new CsiCommand(session));
        all.put("csi-failover", () -> new CsiFailoverCommand(session));
        all.put("csi-share", CsiShareCommand::new);
        all.put("device", () -> new DeviceCommands(session));
        all.put("machine", () -> new MachineCommands(session));
        all.put("agent", () -> new AgentCommand(session));
        all.put("mirror", () -> new MirrorCommands(session));
        all.put("balance", () -> new BalanceCommand(session));
        all.put("settings", () -> new SettingsCommand(session));
        all.put("encryption", () -> new EncryptionCommands(session));
        all.put("token", () -> new TokenCommands(session));
        all.put("secret", () -> new SecretCommands(session));
        all.put("host-key", () -> new HostKeyCommands(session));
        all.put("metadata", () -> new MetadataCommand(session));
        all.put("runner", () -> new RunnerCommand(session));
        all.put("init", () -> new InitCommand(session));
        all.put("join", () -> new JoinCommand(session));
        all.put("dev", () -> new DevCommand(session, devClusters, out));
        all.put("train", () -> new TrainCommand(session));
        all.put("config", () -> new ConfigCommands(session));
        all.put("login", () -> new LoginCommand(session, environment));
        all.put("logout", () -> new LogoutCommand(session, environment));
        all.put("completion", () -> new CompletionCommand(session));
        all.put("names", () -> new NamesCommand(session));

        if (List.of(arguments).equals(List.of("--version"))) {
            return;
        }
        int at = skipCommon(0, arguments);
        String word = at < arguments.length ? arguments[at] : "";
        boolean named = all.containsKey(word) && !NEED_ALL.contains(word);
        if (named) {
            all.keySet().retainAll(Set.of(word));
        }
        boolean runsDaemon = DAEMONS.contains(word) && onlyValuesFrom(at + 1, arguments);
        int next = skipCommon(at + 1, arguments);
        String second = named && next < arguments.length ? arguments[next] : "";
        all.forEach((name, factory) -> {
            CommandLine command = new CommandLine(factory.get());
            if (!command.getCommandSpec().isAddMethodSubcommands() && !runsDaemon) {
                addChildren(command, second, session);
            }
            WaitOptions.addTo(command);
            ashlar.addSubcommand(command);
        });
        if (!named) {
            HelpGroups.addTo(ashlar);
        }
    }

    /** Adds the subcommand of this name to a command, or all if it has no such subcommand. */
    private static void addChildren(CommandLine parent, String name, Session session) {
        List<Object> children =
                new ArrayList<>(
                        CommandLine.getCommandMethods(parent.getCommand().getClass(), null));
        switch (parent.getCommandName()) {
            case "backup" -> children.addAll(ScheduledBackupCommands.all(session));
            case "store" ->
                    children.addAll(
                            List.of(
                                    new CopyCommand(session),
                                    new RewindCommand(session, Confirmation.onTerminal())));
            case "server" -> children.add(new MaintenanceCommands(session));
            default -> {}
        }
        List<Object> named =
                children.stream()
                        .filter(child ->
                                declaration(child).getAnnotation(Command.class).name().equals(name))
                        .toList();
        (named.isEmpty() ? children : named).forEach(parent::addSubcommand);
    }

    /** Returns the method or class that has a command's annotations. */
    static AnnotatedElement declaration(Object command) {
        return command instanceof Method method ? method : command.getClass();
    }

    /**
     * Returns whether the arguments from {@code first} on consist of one or more options with
     * values, and nothing else.
     */
    private static boolean onlyValuesFrom(int first, String[] arguments) {
        int at = first;
        while (at < arguments.length && VALUED.matcher(arguments[at]).lookingAt()) {
            at +=
                    arguments[at].contains("=") || arguments[at].equals(TrustedNetworkOption.NAME)
                            ? 1
                            : 2;
        }
        return at == arguments.length && at > first;
    }

    /**
     * Returns the index of the first argument from {@code first} on that is not a global option.
     */
    private static int skipCommon(int first, String[] arguments) {
        int at = first;
        while (at < arguments.length && COMMON.contains(arguments[at].split("=", 2)[0])) {
            at += arguments[at].contains("=") ? 1 : 2;
        }
        return at;
    }
}
