package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.VolumePages;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.report.Json;
import io.ashlar.ops.report.Report;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/** What the commands of one invocation share: the group they talk to and where results go. */
final class Session {

    /** Opens a client of a metadata group. */
    @FunctionalInterface
    interface Connector {
        MetadataClient connect(List<HostPort> group, Optional<TlsFiles> tls);
    }

    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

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
    Session(Connector connector, PrintWriter out) {
        this.connector = connector;
        this.out = out;
    }

    void group(List<HostPort> peers) {
        List<HostPort> named = List.copyOf(peers);
        group = () -> named;
    }

    /**
     * The group that this machine's settings name, as {@code host:port,host:port}. Only who needs
     * it hears that the text is wrong.
     */
    void group(String text) {
        group = () -> parseGroup(text);
    }

    /** Where to look for a group, in the same form, if none is named. */
    void fallback(Supplier<Optional<String>> lookup) {
        fallback = lookup;
    }

    /** Talks over TLS, with the files of this directory. */
    void tls(Path directory) {
        tls = Optional.of(directory);
    }

    /**
     * What to prove itself with, if the invocation says so.
     *
     * @throws StorageException {@code INVALID} naming the file that cannot be used
     */
    Optional<TlsFiles> tls() {
        return tls.map(TlsFiles::in);
    }

    /** Where its files are, whether they can be used or not. */
    Optional<Path> tlsDirectory() {
        return tls;
    }

    void format(OutputFormat chosen) {
        format = chosen;
    }

    OutputFormat format() {
        return format;
    }

    /**
     * The metadata group that the invocation names, else that of this user's dev cluster.
     *
     * @throws StorageException {@code INVALID} if there is neither
     */
    List<HostPort> group() {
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
    List<HostPort> namedGroup() {
        List<HostPort> named = group.get();
        if (named.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "no metadata group is named: add --metadata HOST:PORT,... or set "
                            + Ashlar.GROUP_VARIABLE);
        }
        return named;
    }

    /** Begins to ask each metadata peer what it does. */
    PeerSurvey survey() {
        return new MetadataGroup(group(), tls()).survey();
    }

    /** Asks the group; a rejection becomes an exception. */
    <A extends Answer> A ask(Query query, Class<A> expected) {
        return withClient(metadata -> accept(metadata.ask(query), expected));
    }

    /** The group's cluster. */
    ClusterId cluster() {
        return ask(new Query.ShowStatus(true), Answer.Status.class).cluster();
    }

    /** All volumes, and how they are if wanted. */
    Answer.Volumes volumes(boolean health) {
        return withClient(metadata -> pages(metadata).all(health));
    }

    /** Asks for volumes page by page; a rejection becomes an exception. */
    static VolumePages pages(MetadataClient metadata) {
        return new VolumePages(query -> accept(metadata.ask(query), Answer.Volumes.class));
    }

    /** Submits to the group; a rejection becomes an exception. */
    <A extends Answer> A submit(Command command, Class<A> expected) {
        return withClient(metadata -> accept(metadata.submit(command), expected));
    }

    /** Talks to the group through one client, for as long as it can answer. */
    <R> R withClient(Function<MetadataClient, R> work) {
        return withClient(survey(), work);
    }

    /** The same where its peers are asked already. */
    <R> R withClient(PeerSurvey survey, Function<MetadataClient, R> work) {
        try (MetadataClient client =
                new FailFastClient(connector.connect(group(), tls()), survey)) {
            return work.apply(client);
        }
    }

    /**
     * Repeats what the group has no answer to yet: it is starting, or electing a leader.
     *
     * @throws StorageException the last one, after a minute
     */
    static <T> T patiently(Supplier<T> request) {
        long startNanos = System.nanoTime();
        Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofMillis(250));
        while (true) {
            try {
                return request.get();
            } catch (StorageException e) {
                if (e.code() != ErrorCode.UNAVAILABLE
                        || System.nanoTime() - startNanos > RETRY_TIMEOUT.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(backoff.next().toNanos());
            }
        }
    }

    /** The expected answer; a rejection becomes an exception. */
    static <A extends Answer> A accept(Answer answer, Class<A> expected) {
        if (answer instanceof Answer.Rejected(ErrorCode code, String message)) {
            throw new StorageException(code, message);
        }
        return expected.cast(answer);
    }

    /** Prints a result. */
    void print(Report report) {
        out.println(format == OutputFormat.JSON ? Json.text(report) : report.text());
        out.flush();
    }

    /** Prints a result once, or again and again while people look at a terminal. */
    void print(boolean watch, Supplier<? extends Report> report) {
        if (watch && format == OutputFormat.TEXT && Terminal.isTerminal()) {
            Terminal.repeat(this::show, report);
        } else {
            print(report.get());
        }
    }

    /** As {@link #show}, without ending the line. */
    boolean showPart(String text) {
        out.print(text);
        return !out.checkError();
    }

    /** Prints a text as it is; false if nobody can read it any more. */
    boolean show(String text) {
        out.println(text);
        return !out.checkError();
    }

    /**
     * Prints one of many results, in one line.
     *
     * @return whether somebody may still read it
     */
    boolean printLine(Report report) {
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
                            "the metadata group in %s, or in ashlar.conf, is wrong: %s"
                                    .formatted(Ashlar.GROUP_VARIABLE, e.getMessage()),
                            e);
                }
            }
        }
        return peers;
    }
}
