package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.UnusableDirectory;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.raft.AddressChange;
import io.ashlar.metadata.raft.Membership;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.Strength;
import io.ashlar.metadata.raft.SurvivingPeer;
import io.ashlar.ops.cli.config.CheckedOptions;
import io.ashlar.ops.cli.config.PeerList;
import io.ashlar.ops.cli.config.TrustedNetworkOption;
import io.ashlar.ops.cli.session.OnOff;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Arguments;
import io.ashlar.ops.daemon.CertificateReporter;
import io.ashlar.ops.daemon.HangupSignal;
import io.ashlar.ops.daemon.MetadataProcess;
import io.ashlar.ops.daemon.Preloading;
import io.ashlar.ops.daemon.Scraped;
import io.ashlar.ops.machine.RebuildReport;
import io.ashlar.ops.machine.SurvivorReport;
import io.ashlar.ops.machine.TableFiles;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.tables.CheckReport;
import io.ashlar.ops.tables.TableExport;
import io.ashlar.ops.tables.TableText;
import io.ashlar.ops.volume.LeadReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code ashlar metadata}: runs a metadata peer. Its subcommands administer and recover the group.
 */
@Command(
        name = "metadata",
        addMethodSubcommands = false,
        description =
                "Runs a peer of the metadata group. The subcommands change the "
                        + "group's membership, and export or rebuild its mapping tables.")
public final class MetadataCommand implements Runnable, CheckedOptions {

    private final Session session;

    @Option(names = "--id", paramLabel = "ID", description = "This peer's id in --peers.")
    private Optional<String> id = Optional.empty();

    @Option(
            names = "--peers",
            paramLabel = "ID@HOST:PORT,...",
            description = "All peers of the group. Use the same list on every peer.")
    private Optional<PeerList> peers = Optional.empty();

    @Option(
            names = "--auto-join",
            paramLabel = "on|off",
            description =
                    "Finds the group through the list of machines, and joins it only while it has fewer than three peers. 'init' and 'join' set it (default: off).")
    private OnOff autoJoin = OnOff.OFF;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description =
                    "The address to listen on, such as 0.0.0.0:PORT in a container whose IP address changes (default: this peer's address in --peers).")
    private Optional<HostPort> listen = Optional.empty();

    @Mixin private final TrustedNetworkOption network = new TrustedNetworkOption();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "The directory for the Raft log and the mapping tables. A new or "
                            + "replacement peer starts with an empty one.")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description =
                    "The address on which to serve Prometheus metrics, and the probes /livez and /readyz (default: none).")
    private Optional<HostPort> metrics = Optional.empty();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the peer listens.")
    private Optional<Path> readyFile = Optional.empty();

    public MetadataCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Preloading.awaitLog();
        PeerConfig config = config();
        requireAccepted();
        HangupSignal.reads(config.tls().stream().toList());
        Scraped endpoint = new Scraped(metrics);
        MetadataProcess process =
                endpoint.start(
                        "opening its log",
                        () -> MetadataProcess.start(config, autoJoin == OnOff.ON));
        CertificateReporter.during(
                new DaemonName(DaemonName.Kind.METADATA, config.id()),
                config.peers().stream().map(PeerAddress::address).toList(),
                config.tls(),
                Optional.empty(),
                () ->
                        endpoint.serve(
                                "metadata peer " + config.id() + " on " + process.address(),
                                readyFile,
                                process,
                                process::exportMetrics,
                                process.readiness()));
    }

    @Override
    public List<Refusal> refusals() {
        if (id.isEmpty() || peers.isEmpty()) {
            return listen.flatMap(address -> refusal("listen", address)).stream().toList();
        }
        try {
            HostPort address =
                    PeerConfig.of(id.get(), peers.get().text(), directory.orElse(Path.of("")))
                            .withListen(listen)
                            .listenAddress();
            return refusal(listen.isPresent() ? "listen" : "peers", address).stream().toList();
        } catch (IllegalArgumentException e) {
            return List.of(new Refusal(Optional.of("peers"), String.valueOf(e.getMessage())));
        }
    }

    private Optional<Refusal> refusal(String option, HostPort address) {
        return session.tlsDirectory().isPresent()
                ? Optional.empty()
                : network.check(option, address, "'tls = DIR'");
    }

    private PeerConfig config() {
        return config(
                        id.orElseThrow(() -> missing("--id ID")),
                        peers.orElseThrow(() -> missing("--peers ID@HOST:PORT,...")),
                        directory.orElseThrow(() -> missing("--dir DIR")))
                .withTls(session.tls())
                .withListen(listen);
    }

    private static PeerConfig config(String id, PeerList peers, Path directory) {
        return Arguments.checked(() -> PeerConfig.of(id, peers.text(), directory));
    }

    /**
     * Returns the error for a missing daemon option. Picocli cannot enforce these options, because
     * the subcommands must work without them.
     */
    private static StorageException missing(String option) {
        return new StorageException(ErrorCode.INVALID, "a metadata peer needs " + option);
    }

    @Command(
            name = "add",
            description = {
                "Waits until a peer that was started with an empty directory has "
                        + "joined the group.",
                "A peer joins automatically. If it cannot, this command reports why."
            })
    void add(@Parameters(paramLabel = "ID@HOST:PORT") PeerAddress peer) {
        session.print(
                new DoneReport("added", peer.toString(), problems(peer, membership().add(peer))));
    }

    @Command(
            name = "remove",
            description = "Permanently removes a lost or moved peer from the group.")
    void remove(
            @Parameters(paramLabel = "HOST:PORT") HostPort peer,
            @Option(
                            names = "--accept-risk",
                            description =
                                    "Removes it even if the remaining peers seem to lack a majority. "
                                            + "Without a majority, the group is unavailable.")
                    boolean accept) {
        Strength left = membership().remove(peer, accept);
        session.print(new DoneReport("removed", peer.toString(), problems(peer, left)));
    }

    @Command(
            name = "transfer",
            description =
                    "Transfers leadership to a peer, for example before the leader is "
                            + "stopped.")
    void transfer(
            @Parameters(paramLabel = "PEER", description = "The peer's id or HOST:PORT.")
                    String peer) {
        Membership.Lead lead = membership().transfer(peer);
        session.print(
                new LeadReport(
                        lead.peer().toString(),
                        lead.pause().toNanos() / 1e9,
                        problems(lead.peer(), lead.strength())));
    }

    private Membership membership() {
        return new Membership(session.group(), session.tls());
    }

    private static List<Warning> problems(Object peer, Strength group) {
        return group.risk().stream()
                .map(risk -> new Warning(ProblemKind.PEERS.id(), peer.toString(), risk))
                .toList();
    }

    @Command(
            name = "override",
            description =
                    "Turns a stopped peer into a group of one, after a majority of the "
                            + "peers is permanently lost.")
    int override(
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIR",
                            description = "The directory of the surviving peer.")
                    Path left,
            @Option(
                            names = "--accept-loss",
                            description =
                                    "Makes the change, and accepts that recent metadata may be lost. "
                                            + "Without it, the command only shows the peer's last log entry.")
                    boolean accept) {
        try (SurvivingPeer peer = SurvivingPeer.open(left)) {
            if (accept) {
                UnusableDirectory.rootWarning(left).ifPresent(session.err()::println);
                peer.goOnAlone();
            }
            session.print(
                    new SurvivorReport(
                            peer.id(),
                            peer.address().toString(),
                            peer.lastTerm(),
                            peer.lastIndex(),
                            accept));
        }
        return accept ? 0 : 1;
    }

    @Command(
            name = "readdress",
            description = {
                "Changes the group's addresses in the directory of a stopped peer.",
                "Run it for every peer before you start any. It keeps the log and the tables."
            })
    void readdress(
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIR",
                            description = "The directory of the peer.")
                    Path stopped,
            @Option(
                            names = "--peers",
                            required = true,
                            paramLabel = "ID@HOST:PORT,...",
                            description = "All peers, with their new addresses.")
                    PeerList group,
            @Option(
                            names = "--from",
                            paramLabel = "ID@HOST:PORT,...",
                            description =
                                    "All peers, with their old addresses (default: the list stored in "
                                            + "the directory).")
                    Optional<PeerList> old) {
        UnusableDirectory.rootWarning(stopped).ifPresent(session.err()::println);
        PeerAddress moved =
                AddressChange.apply(
                        stopped,
                        PeerAddress.parseList(group.text()),
                        old.map(list -> PeerAddress.parseList(list.text())));
        session.print(new DoneReport("readdressed", moved.toString()));
    }

    @Command(
            name = "export",
            description = "Exports the mapping tables of the running group to a text file.")
    void export(
            @Option(
                            names = "--out",
                            required = true,
                            paramLabel = "FILE",
                            description =
                                    "The file to write. An existing file is replaced atomically.")
                    Path out) {

        TableFiles.export(session, out);
        session.print(new DoneReport("exported", out.toString()));
    }

    @Command(
            name = "import",
            description = {
                "Creates the first peer of a new group from a file of mapping "
                        + "tables, after all peers are lost.",
                "Start that peer first, and then the others with empty directories."
            })
    void importTables(
            @Parameters(
                            paramLabel = "FILE",
                            description = "A file written by 'rebuild' or 'export'.")
                    Path file,
            @Option(
                            names = "--id",
                            required = true,
                            paramLabel = "ID",
                            description = "The new peer's id in --peers.")
                    String peer,
            @Option(
                            names = "--peers",
                            required = true,
                            paramLabel = "ID@HOST:PORT,...",
                            description = "All peers of the new group.")
                    PeerList group,
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIR",
                            description = "The new peer's directory, which must be empty.")
                    Path target,
            @Option(
                            names = "--unchanged",
                            description =
                                    "Confirms that no server has run since the file was written.")
                    boolean unchanged) {
        UnusableDirectory.rootWarning(target).ifPresent(session.err()::println);
        TableFiles.importInto(config(peer, group, target), file, unchanged);
        Warning tokens =
                new Warning(
                        "tokens",
                        file.toString(),
                        "API tokens are never imported: create them again with 'ashlar token create'");
        session.print(new DoneReport("imported", file.toString(), List.of(tokens)));
    }

    @Command(
            name = "rebuild",
            description = {
                "Rebuilds the mapping tables from device descriptions. It writes "
                        + "only the output file.",
                "Nothing is written until you confirm the volumes' settings, and accept or leave out each volume that may be incomplete."
            })
    int rebuild(
            @Parameters(
                            arity = "1..*",
                            paramLabel = "FILE",
                            description =
                                    "The output of 'ashlar device describe' from every server.")
                    List<Path> descriptions,
            @Option(
                            names = "--out",
                            paramLabel = "FILE",
                            description =
                                    "The file for the rebuilt tables. Without it, the command only reports.")
                    Optional<Path> out,
            @Mixin RebuildOptions options) {
        RebuildReport report =
                TableFiles.rebuild(descriptions, options.answers(), options.settings(), out);
        session.print(report);
        return report.open() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    @Command(
            name = "check",
            description = {
                "Compares the mapping tables with device descriptions. The exit "
                        + "code is 1 if they disagree.",
                "Devices without a description are not checked."
            })
    int check(
            @Parameters(
                            arity = "0..*",
                            paramLabel = "FILE",
                            description =
                                    "The output of 'ashlar device describe' from one or more servers.")
                    @Nullable List<Path> descriptions,
            @Option(
                            names = "--tables",
                            paramLabel = "FILE",
                            description =
                                    "A file written by 'rebuild' or 'export' (default: the tables of "
                                            + "the running group).")
                    Optional<Path> tables) {
        List<Path> described = descriptions == null ? List.of() : descriptions;
        CheckReport report =
                tables.map(file -> TableFiles.check(to -> TableText.read(file, to), described))
                        .orElseGet(() ->
                                TableFiles.check(to -> TableExport.copy(session, to), described));
        session.print(report);
        return report.findings().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
