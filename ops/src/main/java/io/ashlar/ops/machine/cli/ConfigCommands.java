package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.config.ConfigOption;
import io.ashlar.ops.cli.config.HostConfigFiles;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.machine.ConfigReport;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.LinesReport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code ashlar config}: generates and checks the configuration files of long-running commands. */
@Command(name = "config", description = "Generates and checks configuration files for --config.")
public final class ConfigCommands {

    private static final Pattern WRAP = Pattern.compile("(.{1,98})(?: |$)");

    private static final Pattern DEFAULT = Pattern.compile("\\(default: (\\d\\w*|on)\\)");

    private final Session session;

    @Spec private CommandSpec spec = CommandSpec.create();

    public ConfigCommands(Session session) {
        this.session = session;
    }

    @Command(
            name = "init",
            description = {
                "Writes this machine's configuration files: for a metadata peer, a "
                        + "server and the command line.",
                "A machine that is not listed in --peers gets a server but no " + "metadata peer."
            })
    void init(
            @Option(
                            names = "--address",
                            required = true,
                            paramLabel = "HOST",
                            description = "The address at which the other machines reach this one.")
                    String address,
            @Option(
                            names = "--peers",
                            required = true,
                            split = ",",
                            paramLabel = "HOST",
                            description =
                                    "The machines that run a metadata peer. Use the same list on every "
                                            + "machine.")
                    List<String> peers,
            @Option(
                            names = "--name",
                            paramLabel = "NAME",
                            description =
                                    "The server's name (default: s1, s2 and so on, by position in --peers).")
                    Optional<String> name,
            @Option(
                            names = "--device",
                            paramLabel = "DIR",
                            description =
                                    "A directory on a disk that stores volume data. Repeatable "
                                            + "(default: one in /var/lib/ashlar/server).")
                    @Nullable List<Path> devices,
            @Option(
                            names = "--trusted-network",
                            description =
                                    "Allows a setup without --tls. Anyone who can reach this machine "
                                            + "can then read and delete all data.")
                    boolean trusted,
            @Option(
                            names = "--to",
                            defaultValue = "/etc/ashlar",
                            paramLabel = "DIR",
                            description =
                                    "The directory for the files (default: ${DEFAULT-VALUE}).")
                    Path directory) {
        Optional<String> tls = session.tls().map(TlsFiles::toString);
        if (tls.isEmpty() && !trusted) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "without TLS, anyone who can reach "
                            + address
                            + " can read and delete all data: add --tls DIR, or --trusted-network"
                            + " if the network is private");
        }
        HostConfigFiles files =
                new HostConfigFiles(
                        address,
                        peers,
                        name,
                        Objects.requireNonNullElse(devices, List.of()),
                        tls,
                        trusted);
        files.write(directory).forEach(file -> session.print(new DoneReport("wrote", file + "")));
    }

    @Command(
            name = "check",
            description =
                    "Reports every invalid or unsafe line of a configuration file. The exit code is 1 if there is one.")
    int check(
            @Parameters(paramLabel = "FILE") Path path,
            @Option(
                            names = "--for",
                            paramLabel = "COMMAND",
                            description =
                                    "The command that reads the file: server, metadata, runner, api or "
                                            + "attach (default: guessed from the file's name, or else from its "
                                            + "options).")
                    Optional<String> wanted) {
        CommandLine root = spec.root().commandLine();
        OptionsFile file = OptionsFile.read(path);
        String command = wanted.map(this::requireConfigurable).orElseGet(() -> guess(file));
        ConfigReport report =
                new ConfigReport(path.toString(), command, file.mistakes(root, command));
        session.print(report);
        return report.mistakes().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private String guess(OptionsFile file) {
        String name = String.valueOf(file.file().path().getFileName());
        return commands().stream()
                .filter(name::startsWith)
                .findFirst()
                .orElseGet(() ->
                        commands().stream()
                                .max(Comparator.comparingLong(command -> count(file, command)))
                                .orElseThrow());
    }

    private long count(OptionsFile file, String command) {
        CommandSpec options = options(command);
        return file.lines().stream()
                .filter(line -> options.findOption("--" + line.name()) != null)
                .count();
    }

    @Command(
            name = "example",
            description =
                    "Prints an example file with all options of server, metadata, "
                            + "runner, api or attach.")
    void example(@Parameters(paramLabel = "COMMAND") String command) {
        List<String> lines = new ArrayList<>();
        lines.add(
                "# Options of 'ashlar "
                        + requireConfigurable(command)
                        + "', read by '--config FILE'.");
        lines.add("# Each line is NAME = VALUE. A # starts a comment.");
        for (OptionSpec option : inOrder(options(command))) {
            if (OptionsFile.allowedInFile(option)) {
                lines.add("");
                String description = String.join(" ", option.description());
                lines.addAll(WRAP.matcher(description).replaceAll("# $1\n").lines().toList());
                lines.add("#" + option.longestName().substring(2) + " = " + value(option));
            }
        }
        session.print(new LinesReport(lines));
    }

    /**
     * Returns a command's options in declaration order, followed by the global options sorted by
     * name. The global options are sorted because they are declared on methods, and reflection does
     * not preserve the order of methods.
     */
    public static List<OptionSpec> inOrder(CommandSpec command) {
        return command.options().stream()
                .sorted(
                        Comparator.comparing(option ->
                                option.scopeType() == ScopeType.INHERIT
                                        ? option.longestName()
                                        : ""))
                .toList();
    }

    /** Returns the option's default, taken from its description if necessary, or else its label. */
    private static String value(OptionSpec option) {
        if (option.typeInfo().isBoolean()) {
            return "false";
        }
        Matcher named = DEFAULT.matcher(String.join(" ", option.description()));
        return Optional.ofNullable(option.defaultValue())
                .orElse(named.find() ? named.group(1) : option.paramLabel());
    }

    private CommandSpec options(String command) {
        return OptionsFile.command(spec.root().commandLine(), command);
    }

    /** Returns the names of the commands that accept {@code --config}. */
    private List<String> commands() {
        return spec.root().subcommands().entrySet().stream()
                .filter(entry ->
                        entry.getValue().getCommandSpec().findOption(ConfigOption.NAME) != null)
                .map(Map.Entry::getKey)
                .toList();
    }

    private String requireConfigurable(String command) {
        if (!commands().contains(command)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'"
                            + command
                            + "' takes no configuration file; use one of "
                            + String.join(", ", commands()));
        }
        return command;
    }
}
