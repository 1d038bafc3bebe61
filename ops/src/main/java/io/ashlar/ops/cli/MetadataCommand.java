package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.raft.AddressChange;
import io.ashlar.metadata.raft.Membership;
import io.ashlar.metadata.raft.PeerAddress;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.Strength;
import io.ashlar.metadata.raft.SurvivingPeer;
import io.ashlar.ops.action.TableFiles;
import io.ashlar.ops.cli.config.PeerList;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.HangupSignal;
import io.ashlar.ops.daemon.MetadataProcess;
import io.ashlar.ops.daemon.Preloading;
import io.ashlar.ops.daemon.Scraped;
import io.ashlar.ops.report.CheckReport;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.LeadReport;
import io.ashlar.ops.report.RebuildReport;
import io.ashlar.ops.report.SurvivorReport;
import io.ashlar.ops.tables.TableExport;
import io.ashlar.ops.tables.TableText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar metadata}: the daemon of one metadata peer, and changes of the group. */
@Command(
        name = "metadata",
        addMethodSubcommands = false,
        description =
                "Runs a peer of the metadata group; the others change the group, or save and"
                        + " rebuild its tables.")
final class MetadataCommand implements Runnable {

    private final Session session;

    @Option(names = "--id", paramLabel = "ID", description = "Which of the peers this is.")
    private Optional<String> id = Optional.empty();

    @Option(
            names = "--peers",
            paramLabel = "ID@HOST:PORT,...",
            description = "The whole group; the same list at every peer.")
    private Optional<PeerList> peers = Optional.empty();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Where it keeps its log and tables; empty for a new or lost peer.")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description = "Where Prometheus may read the metrics (nowhere).")
    private Optional<HostPort> metrics = Optional.empty();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "Written when the peer listens.")
    private Optional<Path> readyFile = Optional.empty();

    MetadataCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        Preloading.awaitLog();
        PeerConfig config = config();
        HangupSignal.reads(config.tls().stream().toList());
        Scraped endpoint = new Scraped(metrics);
        MetadataProcess process = MetadataProcess.start(config);
        endpoint.serve(
                "metadata peer " + config.id() + " on " + process.address(),
                readyFile,
                process,
                process::exportMetrics);
    }

    private PeerConfig config() {
        return config(
                        id.orElseThrow(() -> missing("--id ID")),
                        peers.orElseThrow(() -> missing("--peers ID@HOST:PORT,...")),
                        directory.orElseThrow(() -> missing("--dir DIR")))
                .withTls(session.tls());
    }

    private static PeerConfig config(String id, PeerList peers, Path directory) {
        try {
            return PeerConfig.of(id, peers.text(), directory);
        } catch (IllegalArgumentException e) {
            throw new StorageException(ErrorCode.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    /** Not picocli's to check: {@code metadata remove} goes without. */
    private static StorageException missing(String option) {
        return new StorageException(ErrorCode.INVALID, "a metadata peer needs " + option);
    }

    @Command(
            name = "add",
            description = {
                "Waits until a peer that was started with an empty directory is a member.",
                "It comes by itself; if it cannot, this says what is missing."
            })
    void add(@Parameters(paramLabel = "ID@HOST:PORT") PeerAddress peer) {
        session.print(
                DoneReport.of("added", peer.toString(), problems(peer, membership().add(peer))));
    }

    @Command(
            name = "remove",
            description = "Takes a peer out of the group, for good: one that is lost, or moved.")
    void remove(
            @Parameters(paramLabel = "HOST:PORT") HostPort peer,
            @Option(
                            names = "--accept-risk",
                            description =
                                    "Also if the rest seems to lack a majority: without one the"
                                            + " group stands still.")
                    boolean accept) {
        Strength left = membership().remove(peer, accept);
        session.print(DoneReport.of("removed", peer.toString(), problems(peer, left)));
    }

    @Command(
            name = "transfer",
            description = "Has a peer lead the group, before the one that does is stopped.")
    void transfer(
            @Parameters(paramLabel = "PEER", description = "Its id, or HOST:PORT.") String peer) {
        Membership.Lead lead = membership().transfer(peer);
        session.print(
                LeadReport.of(
                        lead.peer().toString(),
                        lead.pause().toNanos() / 1e9,
                        problems(lead.peer(), lead.strength())));
    }

    private Membership membership() {
        return new Membership(session.group(), session.tls());
    }

    private static List<Problem> problems(Object peer, Strength group) {
        return group.risk().stream()
                .map(risk -> new Problem(Problem.PEERS, peer.toString(), risk))
                .toList();
    }

    @Command(
            name = "override",
            description = "When most peers are lost for ever: has a stopped one go on alone.")
    int override(
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIR",
                            description = "The directory of the peer that is left.")
                    Path left,
            @Option(
                            names = "--accept-loss",
                            description = "Does it; without, only shows how far the log goes.")
                    boolean accept) {
        try (SurvivingPeer peer = SurvivingPeer.open(left)) {
            if (accept) {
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
                "Gives the group new addresses, in the directory of a stopped peer.",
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
                            description = "The whole group, with the new addresses.")
                    PeerList group,
            @Option(
                            names = "--from",
                            paramLabel = "ID@HOST:PORT,...",
                            description =
                                    "The same with the old addresses (the list in the directory).")
                    Optional<PeerList> old) {
        PeerAddress moved =
                AddressChange.apply(
                        stopped,
                        PeerAddress.parseList(group.text()),
                        old.map(list -> PeerAddress.parseList(list.text())));
        session.print(new DoneReport("readdressed", moved.toString()));
    }

    @Command(
            name = "export",
            description = "Writes the mapping tables of the running group into a file, as text.")
    void export(
            @Option(
                            names = "--out",
                            required = true,
                            paramLabel = "FILE",
                            description = "Where to; replaced as a whole.")
                    Path out) {
        session.withClient(metadata -> {
            TableFiles.export(metadata, out);
            return out;
        });
        session.print(new DoneReport("exported", out.toString()));
    }

    @Command(
            name = "import",
            description = {
                "When all peers are lost: makes the directory of a first new one from a file.",
                "Start it, then the others with empty directories."
            })
    void importTables(
            @Parameters(paramLabel = "FILE", description = "From 'rebuild' or 'export'.") Path file,
            @Option(
                            names = "--id",
                            required = true,
                            paramLabel = "ID",
                            description = "Which of the peers it is.")
                    String peer,
            @Option(
                            names = "--peers",
                            required = true,
                            paramLabel = "ID@HOST:PORT,...",
                            description = "The whole group.")
                    PeerList group,
            @Option(
                            names = "--dir",
                            required = true,
                            paramLabel = "DIR",
                            description = "Its directory; empty.")
                    Path target,
            @Option(
                            names = "--unchanged",
                            description = "No server has run since the file was written.")
                    boolean unchanged) {
        TableFiles.importInto(config(peer, group, target), file, unchanged);
        session.print(new DoneReport("imported", file.toString()));
    }

    @Command(
            name = "rebuild",
            description = {
                "Makes the mapping tables anew from what the devices say, and changes nothing"
                        + " else.",
                "What they cannot prove has to be decided before anything is written."
            })
    int rebuild(
            @Parameters(
                            arity = "1..*",
                            paramLabel = "FILE",
                            description = "What 'ashlar device describe' wrote at each server.")
                    List<Path> descriptions,
            @Option(
                            names = "--out",
                            paramLabel = "FILE",
                            description = "Where to write the tables; without, only looks.")
                    Optional<Path> out,
            @Mixin RebuildOptions options) {
        RebuildReport report = TableFiles.rebuild(descriptions, options.answers(), out);
        session.print(report);
        return report.open() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    @Command(
            name = "check",
            description = {
                "Compares the mapping tables with what devices hold; exit code 1 if they disagree.",
                "Of devices that are not described it says nothing."
            })
    int check(
            @Parameters(
                            arity = "0..*",
                            paramLabel = "FILE",
                            description = "What 'ashlar device describe' wrote at a server.")
                    @Nullable List<Path> descriptions,
            @Option(
                            names = "--tables",
                            paramLabel = "FILE",
                            description =
                                    "From 'rebuild' or 'export' (the tables of the running group).")
                    Optional<Path> tables) {
        List<Path> described = descriptions == null ? List.of() : descriptions;
        CheckReport report =
                tables.map(file -> TableFiles.check(to -> TableText.read(file, to), described))
                        .orElseGet(() ->
                                session.withClient(metadata ->
                                        TableFiles.check(
                                                to -> TableExport.copy(metadata, to), described)));
        session.print(report);
        return report.findings().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
