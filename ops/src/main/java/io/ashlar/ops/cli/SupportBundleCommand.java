package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.health.support.BundleEntry;
import io.ashlar.ops.health.support.BundleWriter;
import io.ashlar.ops.health.support.MachineEntries;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar support-bundle}: runs the diagnostic commands, and archives their output. */
@Command(
        name = "support-bundle",
        description =
                "Collects the cluster's state and this machine's configuration and logs in a ZIP"
                        + " file, without secrets and volume data. It needs no quorum.")
final class SupportBundleCommand implements Runnable {

    /** None of them may print a secret or change anything. The most useful come first. */
    private static final List<String> COMMANDS =
            List.of(
                    "status",
                    "explain",
                    "doctor",
                    "events --last 10000",
                    "server list",
                    "settings",
                    "volume list --limit 10000",
                    "df",
                    "balance",
                    "machine list",
                    "snapshot schedules",
                    "backup schedules",
                    "store list",
                    "replication list",
                    "remote list",
                    "notify list",
                    "rewrite list",
                    "job list");

    private static final DateTimeFormatter DEFAULT_NAME =
            DateTimeFormatter.ofPattern("'ashlar-support-'yyyyMMdd'T'HHmmss'Z.zip'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final Session session;
    private final Map<String, String> environment;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "The file to create (default: ashlar-support-TIME.zip).")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            defaultValue = "1d",
            description = "The age of the oldest lines of the journal (default: ${DEFAULT-VALUE}).")
    private Duration since = Duration.ZERO;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "2min",
            description =
                    "Leaves out what has not arrived after this time (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    SupportBundleCommand(Session session, Map<String, String> environment) {
        this.session = session;
        this.environment = environment;
    }

    @Override
    public void run() {
        List<BundleEntry> entries =
                new ArrayList<>(
                        MachineEntries.of(
                                Ashlar.configFile(environment).toAbsolutePath().resolveSibling(""),
                                since,
                                this::model));
        for (String command : COMMANDS) {
            String name = command.replaceFirst(" --.*", "").replace(' ', '-');
            entries.add(new BundleEntry("cluster/" + name + ".json", () -> output(command)));
        }
        session.print(
                BundleWriter.write(
                        file.orElseGet(() -> Path.of(DEFAULT_NAME.format(Instant.now()))),
                        entries,
                        timeout));
    }

    private CommandLine.Model.CommandSpec model(String command) {
        return OptionsFile.command(
                commandLine(Writer.nullWriter(), Writer.nullWriter(), command), command);
    }

    /** Returns the output whatever the exit code is, because a diagnosis of a fault has code 1. */
    private String output(String command) throws IOException {
        List<String> line = new ArrayList<>(List.of(command.split(" ", -1)));
        line.addAll(clusterOptions());
        line.add("--output=json");
        String[] words = line.toArray(String[]::new);
        StringWriter out = new StringWriter();
        CommandLine ashlar = commandLine(out, Writer.nullWriter(), words);
        List<Exception> failures = new ArrayList<>();
        ashlar.setExecutionExceptionHandler((failure, _, _) -> {
            failures.add(failure);
            return CommandLine.ExitCode.SOFTWARE;
        });
        var _ = ashlar.execute(words);
        if (!failures.isEmpty()) {
            throw new IOException(failures.getFirst().getMessage(), failures.getFirst());
        }
        return out.toString();
    }

    /**
     * Returns the options that lead another command to the same cluster.
     *
     * @throws StorageException if the group's addresses are malformed
     */
    private List<String> clusterOptions() {
        List<String> options = new ArrayList<>();
        session.tlsDirectory().ifPresent(tls -> options.add("--tls=" + tls));
        if (session.namesGroup()) {
            options.add(
                    session.namedGroup().stream()
                            .map(HostPort::toString)
                            .collect(Collectors.joining(",", "--metadata=", "")));
        }
        return options;
    }

    private CommandLine commandLine(Writer out, Writer err, String... words) {
        return Ashlar.commandLine(
                session.connector(),
                environment,
                new PrintWriter(out),
                new PrintWriter(err),
                words);
    }
}
