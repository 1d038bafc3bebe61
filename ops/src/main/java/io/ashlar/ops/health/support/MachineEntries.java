package io.ashlar.ops.health.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.systemd.Systemctl;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** Lists what a support bundle says about this machine: its state, configuration and logs. */
public final class MachineEntries {

    private static final Pattern KNOWN_FILE =
            Pattern.compile(
                    "(ashlar|agent|metadata|server|runner|api|attach(?=-))(?:(?<=attach)-[\\w.-]+)?\\.(conf|log)");

    /** The mount table is left out, because mount options may have passwords. */
    private static final List<String> SYSTEM_FILES =
            List.of(
                    "/etc/os-release",
                    "/proc/version",
                    "/proc/uptime",
                    "/proc/loadavg",
                    "/proc/pressure/cpu",
                    "/proc/pressure/io",
                    "/proc/pressure/memory",
                    "/proc/meminfo",
                    "/proc/diskstats",
                    "/proc/net/dev",
                    "/proc/net/snmp");

    private static final int MAX_LOG_BYTES = 4 << 20;
    private static final int MAX_JOURNAL_LINES = 50_000;
    private static final Tool JOURNALCTL = new Tool("journalctl", "systemd").endingWithUs();

    private MachineEntries() {}

    /**
     * Returns the entries.
     *
     * @param directory has the configuration files, and the logs of daemons without systemd
     * @param since the age of the oldest journal lines
     * @param commands returns the model of a command, whose options a configuration file may set
     */
    public static List<BundleEntry> of(
            Path directory, Duration since, Function<String, CommandSpec> commands) {
        List<BundleEntry> entries = new ArrayList<>();
        entries.add(new BundleEntry("machine/system.txt", MachineEntries::system));
        try {
            entries.addAll(files(directory, commands));
        } catch (IOException e) {
            entries.add(
                    new BundleEntry(
                            "machine/*.conf",
                            () -> {
                                throw e;
                            }));
        }
        if (Systemctl.isAvailable()) {
            entries.add(journal("machine/journal.log", since, "--unit=ashlar-*"));
            entries.add(journal("machine/kernel.log", since, "--dmesg", "--priority=warning"));
        }
        return entries;
    }

    private static List<BundleEntry> files(Path directory, Function<String, CommandSpec> commands)
            throws IOException {
        List<BundleEntry> entries = new ArrayList<>();
        for (Path file : children(directory)) {
            Matcher name = KNOWN_FILE.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                // ashlar.conf sets the options that all commands have.
                String command = name.group(1).equals("ashlar") ? "status" : name.group(1);
                entries.add(
                        new BundleEntry(
                                "machine/" + name.group(),
                                name.group(2).equals("log")
                                        ? () -> tail(file)
                                        : () -> options(file, commands.apply(command))));
            }
        }
        return entries;
    }

    private static List<Path> children(Path directory) throws IOException {
        return Files.notExists(directory) ? List.of() : FileTree.list(directory);
    }

    private static String system() throws IOException {
        List<Path> files = new ArrayList<>(SYSTEM_FILES.stream().map(Path::of).toList());
        children(Path.of("/sys/class/net")).forEach(link -> files.add(link.resolve("mtu")));
        StringBuilder text =
                new StringBuilder(
                        "Java %s, %s processors%n"
                                .formatted(
                                        Runtime.version(),
                                        Runtime.getRuntime().availableProcessors()));
        for (Path file : files) {
            text.append("\n# ").append(file).append('\n');
            try {
                text.append(Files.readString(file));
            } catch (IOException _) {
                text.append("not available\n");
            }
        }
        return text.toString();
    }

    /** Comments, malformed lines and the values of unknown options could be secrets. */
    private static String options(Path file, CommandSpec command) throws IOException {
        try {
            return OptionsFile.read(file).lines().stream()
                    .map(line ->
                            command.findOption("--" + line.name()) == null
                                    ? "# line %s has an unknown option\n".formatted(line.number())
                                    : line.name() + " = " + line.value() + "\n")
                    .collect(Collectors.joining());
        } catch (StorageException _) {
            throw new IOException(
                    Files.isReadable(file)
                            ? file + " is malformed: see 'ashlar config check'"
                            : file + " cannot be read by this user");
        }
    }

    /** Returns the last whole lines, because a part of a secret would not be recognized. */
    private static String tail(Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            long skipped = Math.max(0, Files.size(log) - MAX_LOG_BYTES);
            in.skipNBytes(skipped);
            String text = new String(in.readNBytes(MAX_LOG_BYTES), UTF_8);
            return skipped == 0 ? text : text.replaceFirst("\\A[^\n]*+\n?", "");
        }
    }

    private static BundleEntry journal(String name, Duration since, String... filter) {
        List<String> arguments = new ArrayList<>(List.of(filter));
        // Without --reverse, --since would make --lines keep the oldest lines.
        arguments.addAll(
                List.of(
                        "--since=-" + since.toSeconds() + "s",
                        "--lines=" + MAX_JOURNAL_LINES,
                        "--reverse",
                        "--output=short-iso-precise",
                        "--utc",
                        "--no-pager"));
        return new BundleEntry(
                name,
                () ->
                        String.join(
                                        "\n",
                                        JOURNALCTL
                                                .run(arguments.toArray(String[]::new))
                                                .lines()
                                                .toList()
                                                .reversed())
                                + "\n");
    }
}
