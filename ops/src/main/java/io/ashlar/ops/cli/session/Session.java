package io.ashlar.ops.cli.session;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.report.Json;
import io.ashlar.ops.report.Report;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** What the commands of one invocation share: the group they talk to and where results go. */
public final class Session implements ClusterAccess {

    /** The environment variable that names the metadata group if {@code --metadata} does not. */
    public static final String GROUP_VARIABLE = "ASHLAR_METADATA";

    /** Opens a client of a metadata group. */
    @FunctionalInterface
    public interface Connector {
        MetadataClient connect(List<HostPort> group, Optional<TlsFiles> tls);
    }

    private final Connector connector;
    private final PrintWriter out;
    private Supplier<List<HostPort>> group = List::of;
    private Supplier<Optional<String>> fallback = Optional::empty;
    private Optional<Path> tls = Optional.empty();
    private OutputFormat format = OutputFormat.TEXT;

    /**
     * A session with the group and the format not yet chosen.
     *
     * @param connector opens a client of a metadata group
     * @param out where results are printed
     */
    public Session(Connector connector, PrintWriter out) {
        this.connector = connector;
        this.out = out;
    }

    public void group(List<HostPort> peers) {
        List<HostPort> named = List.copyOf(peers);
        group = () -> named;
    }

    /**
     * The group that this machine's settings name, as {@code host:port,host:port}. Only who needs
     * it hears that the text is wrong.
     */
    public void group(String text) {
        group = () -> parseGroup(text);
    }

    /** Where to look for a group, in the same form, if none is named. */
    public void fallback(Supplier<Optional<String>> lookup) {
        fallback = lookup;
    }

    /** Talks over TLS, with the files of this directory. */
    public void tls(Path directory) {
        tls = Optional.of(directory);
    }

    /**
     * What to prove itself with, if the invocation says so.
     *
     * @throws StorageException {@code INVALID} naming the file that cannot be used
     */
    @Override
    public Optional<TlsFiles> tls() {
        return tls.map(TlsFiles::in);
    }

    /** Where its files are, whether they can be used or not. */
    public Optional<Path> tlsDirectory() {
        return tls;
    }

    public void format(OutputFormat chosen) {
        format = chosen;
    }

    public OutputFormat format() {
        return format;
    }

    /**
     * The metadata group that the invocation names, else that of this user's dev cluster.
     *
     * @throws StorageException {@code INVALID} if there is neither
     */
    public List<HostPort> group() {
        if (tls.isEmpty() && group.get().isEmpty()) { // a dev cluster has no TLS
            fallback.get().ifPresent(this::group);
        }
        return namedGroup();
    }

    /**
     * The metadata group that the invocation names.
     *
     * @throws StorageException {@code INVALID} if it names none
     */
    public List<HostPort> namedGroup() {
        List<HostPort> named = group.get();
        if (named.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "no metadata group is named: add --metadata HOST:PORT,... or set "
                            + GROUP_VARIABLE);
        }
        return named;
    }

    /** Begins to ask each metadata peer what it does. */
    public PeerSurvey survey() {
        return new MetadataGroup(group(), tls()).survey();
    }

    /** Talks to the group through one client, for as long as it can answer. */
    @Override
    public <R> R withClient(Function<MetadataClient, R> work) {
        return withClient(survey(), work);
    }

    /** The same where its peers are asked already. */
    public <R> R withClient(PeerSurvey survey, Function<MetadataClient, R> work) {
        try (MetadataClient client =
                new FailFastClient(connector.connect(group(), tls()), survey)) {
            return work.apply(client);
        }
    }

    /** Prints a result. */
    public void print(Report report) {
        out.println(format == OutputFormat.JSON ? Json.text(report) : report.text());
        out.flush();
    }

    /** Prints a result once, or again and again while people look at a terminal. */
    public void print(boolean watch, Supplier<? extends Report> report) {
        if (watch && format == OutputFormat.TEXT && Terminal.isTerminal()) {
            Terminal.repeat(this::show, report);
        } else {
            print(report.get());
        }
    }

    /** As {@link #show}, without ending the line. */
    public boolean showPart(String text) {
        out.print(text);
        return !out.checkError();
    }

    /** Prints a text as it is; false if nobody can read it any more. */
    public boolean show(String text) {
        out.println(text);
        return !out.checkError();
    }

    /**
     * Prints one of many results, in one line.
     *
     * @return whether somebody may still read it
     */
    public boolean printLine(Report report) {
        out.println(format == OutputFormat.JSON ? Json.line(report) : report.text());
        return !out.checkError();
    }

    /** The JSON form of an error: code as stable number and as name, and the message. */
    static String json(StorageException error) {
        return Json.text(
                Map.of(
                        "error",
                        Map.of(
                                "number", error.code().number(),
                                "code", error.code().name(),
                                "message", String.valueOf(error.getMessage()))));
    }

    /** An empty text names no group. */
    private static List<HostPort> parseGroup(String text) {
        List<HostPort> peers = new ArrayList<>();
        for (String peer : text.split(",", -1)) {
            if (!peer.isBlank()) {
                try {
                    peers.add(HostPort.parse(peer.strip()));
                } catch (IllegalArgumentException e) {
                    throw new StorageException(
                            ErrorCode.INVALID,
                            "the metadata group in %s or in ashlar.conf is invalid: %s"
                                    .formatted(GROUP_VARIABLE, e.getMessage()),
                            e);
                }
            }
        }
        return peers;
    }
}
