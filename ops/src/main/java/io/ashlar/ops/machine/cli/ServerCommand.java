package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.nbd.AccessFile;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.server.MapCacheSizes;
import io.ashlar.dataplane.server.NvmeConfig;
import io.ashlar.dataplane.server.Security;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.DrainServer;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.ops.cli.config.CheckedOptions;
import io.ashlar.ops.cli.config.TrustedNetworkOption;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.OnOff;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.daemon.CertificateReporter;
import io.ashlar.ops.daemon.DeviceOption;
import io.ashlar.ops.daemon.HangupSignal;
import io.ashlar.ops.daemon.Preloading;
import io.ashlar.ops.daemon.Scraped;
import io.ashlar.ops.daemon.ServerProcess;
import io.ashlar.ops.machine.MirrorMoves;
import io.ashlar.ops.machine.ServerRetirement;
import io.ashlar.ops.machine.ServersReport;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.NbdUris;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar server}: runs a storage server. Its subcommands list, drain and remove servers. */
@Command(
        name = "server",
        addMethodSubcommands = false,
        description =
                "Runs a storage server. The subcommands list, maintain, drain and remove servers.")
public final class ServerCommand implements Runnable, CheckedOptions {

    private final Session session;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "The server's name. It must be unique in the cluster and must not " + "change.")
    private Optional<ServerId> name = Optional.empty();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "The directory for the server's identity. Without --device, it also"
                            + " stores the volume data.")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--device",
            paramLabel = "DIR[=SIZE]",
            description =
                    "A directory that stores volume data, with an optional capacity. "
                            + "Repeatable.")
    private List<DeviceConfig> devices = new ArrayList<>();

    @Option(
            names = "--device-class",
            paramLabel = "[DIR=]CLASS",
            description =
                    "The class of one device, or of all others. Repeatable (default: nvme, ssd or hdd if the disk's type can be detected).")
    private List<String> deviceClasses = new ArrayList<>();

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "The server's failure domain. Mirrors are spread across zones "
                            + "(default: ${DEFAULT-VALUE}).",
            defaultValue = "default")
    private String zone = "";

    @Option(
            names = "--peer",
            paramLabel = "HOST:PORT",
            description =
                    "The address to listen on for other servers (default: " + "${DEFAULT-VALUE}).",
            defaultValue = "127.0.0.1:10808")
    private Optional<HostPort> peer = Optional.empty();

    @Option(
            names = "--nbd",
            paramLabel = "HOST:PORT",
            description = "The address to listen on for NBD clients (default: ${DEFAULT-VALUE}).",
            defaultValue = "127.0.0.1:10809")
    private Optional<HostPort> nbd = Optional.empty();

    @Option(
            names = "--advertise-peer",
            paramLabel = "HOST:PORT",
            description =
                    "The address that other servers connect to, if it differs from --peer, as behind NAT.")
    private Optional<HostPort> advertisePeer = Optional.empty();

    @Option(
            names = "--advertise-nbd",
            paramLabel = "HOST:PORT",
            description = "The address that clients connect to, if it differs from --nbd.")
    private Optional<HostPort> advertiseNbd = Optional.empty();

    @Option(
            names = "--peer-tls-name",
            paramLabel = "NAME",
            description =
                    "The DNS name that other servers' certificates must have, for servers whose IP addresses change (default: the address that each advertises).")
    private Optional<String> peerTlsName = Optional.empty();

    @Option(
            names = "--nbd-also",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Further addresses to listen on for NBD clients.")
    private List<HostPort> nbdAlso = new ArrayList<>();

    @Option(
            names = "--nbd-socket",
            paramLabel = "PATH",
            description = "A Unix socket to listen on for local NBD clients.")
    private Optional<Path> nbdSocket = Optional.empty();

    @Option(
            names = "--nbd-tls",
            paramLabel = "MODE",
            description =
                    "TLS for NBD clients: off, optional, required, or mutual, which also refuses clients without a certificate (default: required "
                            + "with --tls, otherwise off).")
    private Optional<TlsMode> nbdTls = Optional.empty();

    @Option(
            names = "--nbd-access",
            paramLabel = "FILE",
            description =
                    "A file of access rules, one 'CLIENT VOLUME rw|ro|none' per line. CLIENT is a certificate's common name, 'anonymous' or *.")
    private Optional<Path> nbdAccess = Optional.empty();

    @Mixin private final NvmeOptions nvme = new NvmeOptions();

    @Mixin private final TrustedNetworkOption network = new TrustedNetworkOption();

    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description =
                    "The master keys for encrypted volumes, one 'NAME KEY' per line, "
                            + "where KEY has 64 hexadecimal digits. The first key wraps new "
                            + "volume keys.")
    private Optional<Path> masterKeys = Optional.empty();

    @Option(
            names = "--shards",
            paramLabel = "N",
            description =
                    "The number of event loops across which volumes are spread "
                            + "(default: one per processor).")
    private int shards = Math.min(64, Runtime.getRuntime().availableProcessors());

    @Option(
            names = "--resync-rate",
            paramLabel = "SIZE",
            description =
                    "The maximum bytes per second that each volume copies to resync "
                            + "mirrors (default: 512MiB).")
    private ByteSize resyncRate = new ByteSize(ServerConfig.DEFAULT_RESYNC);

    @Option(
            names = "--scrub-rate",
            paramLabel = "SIZE",
            description =
                    "The bytes per second at which the scrub reads each device; 0 disables it"
                            + " (default: 16MiB, and up to 128MiB on devices above 5TiB).")
    private Optional<ByteSize> scrubRate = Optional.empty();

    @Option(
            names = "--map-memory",
            paramLabel = "SIZE",
            description =
                    "The off-heap memory that each device adds to the server's cache of block maps. "
                            + "The map needs 4KiB for each 1MiB of data; what does not fit is read from disk on demand"
                            + " (default: about 1GiB, depending on the memory).")
    private Optional<ByteSize> mapMemory = Optional.empty();

    @Option(
            names = "--location-memory",
            paramLabel = "SIZE",
            description =
                    "The off-heap memory in which all devices together keep the locations of blocks whose maps"
                            + " are not cached. They need 2KiB for each 1MiB of data; 0 keeps none"
                            + " (default: up to 3/16 of the memory, or 0 with --map-memory).")
    private Optional<ByteSize> locationMemory = Optional.empty();

    @Option(
            names = "--direct-writes",
            paramLabel = "on|off",
            description =
                    "Writes large batches with direct I/O, bypassing the page cache "
                            + "(default: on).")
    private OnOff directWrites = OnOff.ON;

    @Option(
            names = "--inline-io",
            paramLabel = "on|off",
            description =
                    "Lets event loops do small disk reads and writes themselves, for lower "
                            + "latency (default: on).")
    private OnOff inlineIo = OnOff.ON;

    @Option(
            names = "--lease-follow-delay",
            paramLabel = "DURATION",
            description =
                    "Hands a volume's lease to another server when all its clients have "
                            + "been attached through that server for this long; 0 disables it (default: 30).")
    private Duration leaseFollowDelay = ServerConfig.DEFAULT_LEASE_FOLLOW_DELAY;

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description =
                    "The address on which to serve Prometheus metrics, and the probes /livez and /readyz (default: none).")
    private Optional<HostPort> metrics = Optional.empty();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the server accepts clients.")
    private Optional<Path> readyFile = Optional.empty();

    public ServerCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Preloading.awaitLog();
        requireAccepted();
        MapCacheSizes maps =
                MapCacheSizes.of(Math.max(1, devices.size()), mapMemory, locationMemory);
        ServerConfig config = config(maps.pageBytes());
        List<HostPort> group = session.namedGroup();
        HangupSignal.reads(config.reloadables());
        Scraped endpoint = new Scraped(metrics);
        ServerProcess process =
                endpoint.start(
                        "not registered with the metadata group yet",
                        () -> ServerProcess.start(config, group, maps.locationBytes()));
        var _ = process.replaced().thenRun(() -> System.exit(1));
        CertificateReporter.during(
                new DaemonName(DaemonName.Kind.SERVER, config.server().name()),
                group,
                config.security().tls(),
                Optional.empty(),
                () ->
                        endpoint.serve(
                                "server "
                                        + config.server()
                                        + " on "
                                        + NbdUris.scheme(config.security().nbd().isForced())
                                        + process.nbd()
                                        + process.nvme().map(at -> " and NVMe " + at).orElse(""),
                                readyFile,
                                process,
                                process::exportMetrics,
                                process.readiness()));
    }

    @Override
    public List<Refusal> refusals() {
        try {
            // Only the bounds matter here, so the required options may be missing.
            var _ =
                    config(
                            new ServerId("any"),
                            directory.orElse(Path.of("")),
                            0,
                            Security.NONE,
                            Optional.empty());
            Security.check(session.tlsDirectory().isPresent(), nbdTls(), peerTlsName);
            return openPorts();
        } catch (IllegalArgumentException | StorageException e) {
            return List.of(new Refusal(Optional.empty(), String.valueOf(e.getMessage())));
        }
    }

    private List<Refusal> openPorts() {
        boolean tls = session.tlsDirectory().isPresent();
        List<Refusal> found = new ArrayList<>();
        if (!tls) {
            network.check("peer", peer.orElseThrow(), "'tls = DIR'").ifPresent(found::add);
        }
        if (nbdAccess.isPresent()) {
            var _ = accessRules();
        } else if (nbdTls() != TlsMode.MUTUAL) {
            String remedy =
                    (tls ? "" : "'tls = DIR' and ") + "'nbd-tls = mutual', or 'nbd-access = FILE'";
            network.check("nbd", nbd.orElseThrow(), remedy).ifPresent(found::add);
            nbdAlso.forEach(also -> network.check("nbd-also", also, remedy).ifPresent(found::add));
        }
        nvme.openAddress()
                .flatMap(address ->
                        network.check(
                                "nvme",
                                address,
                                "'nvme-tls = required', or 'nvme-require-auth = on'"))
                .ifPresent(found::add);
        return found;
    }

    private ServerConfig config(long mapBytes) {
        Path home = directory.orElseThrow(() -> missing("--dir DIR"));
        ServerId id = name.orElseThrow(() -> missing("--name NAME"));
        return Arguments.checked(() -> config(id, home, mapBytes, security(), nvme.config()));
    }

    private ServerConfig config(
            ServerId id,
            Path home,
            long mapBytes,
            Security security,
            Optional<NvmeConfig> nvmePort) {
        return new ServerConfig(
                id,
                zone,
                home,
                DeviceOption.withClasses(
                        devices.isEmpty()
                                ? List.of(DeviceOption.parse(home.resolve("device").toString()))
                                : devices,
                        deviceClasses),
                peer.orElseThrow(),
                nbd.orElseThrow(),
                nbdAlso,
                nbdSocket,
                shards,
                Timing.DEFAULT,
                resyncRate.bytes(),
                scrub(),
                security,
                mapBytes,
                new ServerConfig.Advertised(advertisePeer, advertiseNbd),
                directWrites == OnOff.ON,
                inlineIo == OnOff.ON,
                leaseFollowDelay,
                nvmePort);
    }

    private ServerConfig.Scrub scrub() {
        ServerConfig.Scrub automatic = ServerConfig.Scrub.AUTOMATIC;
        return scrubRate
                .map(rate ->
                        new ServerConfig.Scrub(
                                rate.bytes(), automatic.pause(), /* followsCapacity= */ false))
                .orElse(automatic);
    }

    private Security security() {
        return new Security(
                session.tls(),
                nbdTls(),
                accessRules(),
                masterKeys.map(MasterKeys::open).orElse(MasterKeys.NONE),
                peerTlsName);
    }

    private TlsMode nbdTls() {
        return nbdTls.orElse(session.tlsDirectory().isPresent() ? TlsMode.REQUIRED : TlsMode.OFF);
    }

    private AccessRules accessRules() {
        if (nbdAccess.isEmpty()) {
            return AccessRules.OPEN;
        }
        boolean exposed =
                nbdTls() != TlsMode.MUTUAL
                        && !Stream.concat(nbd.stream(), nbdAlso.stream()).allMatch(network::allows);
        return AccessFile.open(nbdAccess.get(), exposed);
    }

    /**
     * Returns the error for a missing daemon option. Picocli cannot enforce these options, because
     * the subcommands must work without them.
     */
    private static StorageException missing(String option) {
        return new StorageException(ErrorCode.INVALID, "a server needs " + option);
    }

    @Command(name = "list", description = "Lists all servers and their devices.")
    void list(
            @Option(names = "--watch", description = "Refreshes the list every second.")
                    boolean watch) {
        session.print(watch, () -> ServersReport.of(session.serverDetails()));
    }

    @LongRunning(until = "the server has no mirrors", waits = false)
    @Command(
            name = "drain",
            description =
                    "Moves all of a server's mirrors to other servers. 'server list' "
                            + "shows how many remain.")
    void drain(
            @Parameters(paramLabel = "NAME") String server,
            @Option(
                            names = "--force",
                            description =
                                    "Drains the server even if it has the last path of an NVMe host.")
                    boolean force) {
        new ServerRetirement(session, new ServerId(server)).drain(force);
        Wait wait = session.newWait();
        if (wait.enabled()) {

            new MirrorMoves(session).awaitDrained(new ServerId(server), wait, _ -> {});
        }
        session.print(
                DoneReport.of(wait.enabled() ? "drained" : "draining", server, stuck(server)));
    }

    /**
     * Returns the problems that block a drain. If the query fails, it returns an empty list instead
     * of failing the command, because the drain has already started.
     */
    private List<Problem> stuck(String server) {
        try {
            return session.serverDetails().problems().stream()
                    .filter(problem ->
                            problem.is(ProblemKind.STUCK) || problem.is(ProblemKind.LAST_PATH))
                    .filter(problem -> problem.subject().equals(server))
                    .toList();
        } catch (StorageException e) {
            return List.of();
        }
    }

    @Command(
            name = "remove",
            description =
                    "Removes a permanently stopped server from the cluster. It must "
                            + "hold no mirrors.")
    void remove(
            @Parameters(paramLabel = "NAME") String server,
            @Option(
                            names = "--force",
                            description =
                                    "Removes the server even if it had the last path of an NVMe host.")
                    boolean force) {
        new ServerRetirement(session, new ServerId(server)).remove(force);
        session.print(new DoneReport("removed", server));
    }

    @Command(
            name = "undrain",
            description = "Ends a drain, so that mirrors can be placed on the server again.")
    void undrain(@Parameters(paramLabel = "NAME") String server) {
        session.submit(new DrainServer(new ServerId(server), false), Answer.Done.class);
        session.print(new DoneReport("undrained", server));
    }
}
