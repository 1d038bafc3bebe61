package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.DnsCache;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.config.Version;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.time.Durations;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.attach.NbdDevice;
import io.ashlar.ops.backup.ScheduleChange;
import io.ashlar.ops.cli.config.ConfigOption;
import io.ashlar.ops.cli.config.LoginFile;
import io.ashlar.ops.cli.config.OptionsFile;
import io.ashlar.ops.cli.config.PeerList;
import io.ashlar.ops.cli.session.DevClusters;
import io.ashlar.ops.cli.session.ErrorHandler;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cli.session.StandardOutput;
import io.ashlar.ops.daemon.CompilerDirectives;
import io.ashlar.ops.daemon.DeviceOption;
import io.ashlar.ops.daemon.Preloading;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.volume.cli.VolumeSpec;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/**
 * The entry point and root command of {@code ashlar}. Its global options are accepted before or
 * after a subcommand.
 */
@Command(
        name = "ashlar",
        description = "Distributed, mirrored block storage over NBD.",
        mixinStandardHelpOptions = true,
        version = "ashlar " + Version.CURRENT,
        scope = ScopeType.INHERIT,
        sortOptions = false)
public final class Ashlar {

    /** The environment variable that names the TLS directory if {@code --tls} does not. */
    static final String TLS_VARIABLE = "ASHLAR_TLS";

    /**
     * The environment variable that names the file with this machine's defaults for {@code
     * --metadata} and {@code --tls}.
     */
    private static final String CONFIG_VARIABLE = "ASHLAR_CONFIG";

    private final Session session;

    private Ashlar(Session session) {
        this.session = session;
    }

    /** Runs one command and exits with its exit code. */
    public static void main(String[] args) {
        // First, so that no class of Ashlar or of a library sees the user's locale.
        Locale.setDefault(Locale.ENGLISH);
        DnsCache.configure();
        Preloading.begin();
        CompilerDirectives.loadSoon();
        // Ratis' gRPC uses java.util.logging. Route that to SLF4J instead of the terminal.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        StandardOutput output = StandardOutput.ofProcess();
        try {
            CommandLine ashlar =
                    commandLine(
                            Ashlar::connect,
                            environment(),
                            new PrintWriter(output, true, StandardCharsets.UTF_8),
                            err,
                            args);
            int code = execute(ashlar, args);
            ashlar.getOut().flush();
            output.writeError()
                    .ifPresent(why -> err.println("ashlar: cannot print the result: " + why));
            System.exit(output.writeError().isPresent() ? Math.max(code, ExitCode.SOFTWARE) : code);
        } catch (StorageException e) {
            err.println("ashlar: " + e.getMessage());
            System.exit(ExitCode.USAGE);
        } catch (UnsatisfiedLinkError e) {
            err.println(
                    "ashlar: cannot load native code: if the temporary directory is "
                            + "mounted noexec, set TMPDIR to another one; "
                            + e.getMessage());
            System.exit(ExitCode.SOFTWARE);
        } catch (Error e) {
            // Exit, or other threads would keep a broken daemon alive and prevent its restart.
            err.println("ashlar: internal error, please report it with this stack trace");
            e.printStackTrace(err);
            System.exit(ExitCode.SOFTWARE);
        }
    }

    static MetadataClient connect(List<HostPort> group, Optional<TlsFiles> tls) {
        return new RaftMetadataClient(group, RaftMetadataClient.DEFAULT_LIMIT, tls)
                .abridgingViews();
    }

    /** Returns the environment variables, with defaults from this machine's configuration file. */
    private static Map<String, String> environment() {
        Map<String, String> all = new HashMap<>(System.getenv());
        Path file = configFile(all);
        if (Files.isReadable(file)) {
            OptionsFile options = OptionsFile.read(file);
            options.value("metadata")
                    .ifPresent(group -> all.putIfAbsent(Session.GROUP_VARIABLE, group));
            options.value("tls").ifPresent(tls -> all.putIfAbsent(TLS_VARIABLE, tls));
        }
        return all;
    }

    /** Returns the file with this machine's defaults. The daemons' files are beside it. */
    static Path configFile(Map<String, String> environment) {
        return Path.of(environment.getOrDefault(CONFIG_VARIABLE, "/etc/ashlar/ashlar.conf"));
    }

    /** Returns why a daemon of this machine would refuse its configuration file, if it has one. */
    static List<String> mistakes(String daemon) {
        Path file = configFile(System.getenv()).resolveSibling(daemon + ".conf");
        return Files.exists(file) ? mistakes(daemon, file) : List.of();
    }

    static List<String> mistakes(String daemon, Path file) {
        try {
            return OptionsFile.read(file).mistakes(silentCommandLine(daemon), daemon);
        } catch (StorageException e) {
            return List.of(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the command that {@code ashlar DAEMON --config FILE} would run. */
    static HostableCommand configured(String daemon, Path file) {
        CommandLine ashlar = silentCommandLine(daemon);
        ashlar.parseArgs(OptionsFile.expand(ashlar, daemon, ConfigOption.NAME + "=" + file));
        return (HostableCommand) OptionsFile.command(ashlar, daemon).userObject();
    }

    private static CommandLine silentCommandLine(String daemon) {
        PrintWriter silent = new PrintWriter(Writer.nullWriter());
        return commandLine(Ashlar::connect, environment(), silent, silent, daemon);
    }

    /** Runs one command, after adding the options from its {@code --config} file. */
    static int execute(CommandLine ashlar, String... args) {
        try {
            requireDecoded(args);
            return ashlar.execute(OptionsFile.expand(ashlar, args));
        } catch (StorageException e) {
            ashlar.getErr().println("ashlar: " + e.getMessage());
            return ExitCode.USAGE;
        }
    }

    /**
     * Rejects arguments that the JVM could not decode. The JVM replaces undecodable bytes with
     * U+FFFD, so such a path would name a different file.
     */
    private static void requireDecoded(String... args) {
        for (String argument : args) {
            if (argument.contains("\uFFFD")) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "the argument '%s' is not valid %s; set LC_ALL to a locale with its encoding"
                                .formatted(argument, System.getProperty("native.encoding")));
            }
        }
    }

    /**
     * Builds the picocli command tree.
     *
     * @param connector opens a client of a metadata group
     * @param environment the environment variables
     * @param out receives results
     * @param err receives errors, warnings and progress
     * @param arguments selects the subcommands to build; all are built if there are none
     */
    static CommandLine commandLine(
            Session.Connector connector,
            Map<String, String> environment,
            PrintWriter out,
            PrintWriter err,
            String... arguments) {
        Session session = new Session(connector, out);
        session.group(environment.getOrDefault(Session.GROUP_VARIABLE, ""));
        DevClusters devClusters = new DevClusters(environment);
        session.fallback(devClusters::find);
        Optional.ofNullable(environment.get(TLS_VARIABLE)).map(Path::of).ifPresent(session::tls);
        ErrorHandler failures = new ErrorHandler(session);
        // No option needs picocli's converters for these types, and loading them takes time.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        CommandLine ashlar = new CommandLine(new Ashlar(session));
        Subcommands.addTo(ashlar, arguments, session, environment, devClusters, out, err);
        ashlar.registerConverter(ByteSize.class, strictly(ByteSize::parse))
                .registerConverter(HostPort.class, strictly(HostPort::parse))
                .registerConverter(ServerId.class, strictly(ServerId::new))
                .registerConverter(NbdDevice.class, strictly(NbdDevice::parse))
                .registerConverter(DeviceClass.class, strictly(DeviceClass::new))
                .registerConverter(DeviceConfig.class, strictly(DeviceOption::parse))
                .registerConverter(Duration.class, strictly(Durations::parse))
                .registerConverter(Instant.class, strictly(Times::parse))
                .registerConverter(Period.class, strictly(Period::parse))
                .registerConverter(LocalTime.class, strictly(ScheduleChange::parseTime))
                .registerConverter(PeerAddress.class, strictly(PeerAddress::parse))
                .registerConverter(PeerList.class, strictly(PeerList::parse))
                .registerConverter(SnapshotName.class, strictly(VolumeExports::parseSnapshotName))
                .registerConverter(VolumeSpec.class, strictly(VolumeSpec::parse))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(
                        new LoginStrategy(
                                session,
                                LoginFile.of(environment),
                                devClusters::find,
                                new WaitOptions(session)))
                .setExecutionExceptionHandler(failures)
                .setParameterExceptionHandler(failures)
                .setOut(out)
                .setErr(err);
        for (String daemon :
                List.of("server", "metadata", "attach", "relay", "runner", "api", "agent")) {
            Optional.ofNullable(ashlar.getSubcommands().get(daemon))
                    .ifPresent(command -> command.addMixin("config", new ConfigOption()));
        }
        return ashlar;
    }

    /**
     * Adapts a parser so that errors show its message instead of picocli's, which names Java types.
     */
    private static <T> ITypeConverter<T> strictly(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        };
    }

    @Option(
            names = "--metadata",
            scope = ScopeType.INHERIT,
            split = ",",
            paramLabel = "HOST:PORT",
            description =
                    "The addresses of the metadata peers (default: from "
                            + Session.GROUP_VARIABLE
                            + ").")
    void metadata(List<HostPort> peers) {
        session.group(peers);
    }

    @Option(
            names = "--tls",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            description =
                    "A directory with cert.pem, key.pem, ca.pem and optionally "
                            + "client-ca.pem. Enables TLS for all cluster traffic (default: from "
                            + TLS_VARIABLE
                            + ").")
    void tls(Path directory) {
        session.tls(directory);
    }

    @Option(
            names = {"-o", "--output"},
            scope = ScopeType.INHERIT,
            paramLabel = "FORMAT",
            description = "The output format: text or json (default: text).")
    void output(OutputFormat format) {
        session.format(format);
    }
}
