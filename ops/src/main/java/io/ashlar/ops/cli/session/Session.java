package io.ashlar.ops.cli.session;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Printable;
import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.apiclient.relay.ApiJobs;
import io.ashlar.ops.apiclient.relay.RelayClient;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.LazyClient;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.report.Report;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The context of one run of the {@code ashlar} command: the metadata group's addresses, the TLS
 * files, and the format and destination of results. Commands use it to reach the cluster and to
 * print. The main thread sets it up during argument parsing. All requests of the command share one
 * connection, which the first one opens.
 */
public final class Session implements ClusterAccess {

    /** The environment variable that names the metadata group if {@code --metadata} does not. */
    public static final String GROUP_VARIABLE = "ASHLAR_METADATA";

    /** Opens a client of a metadata group. */
    @FunctionalInterface
    public interface Connector {
        MetadataClient connect(List<HostPort> group, Optional<TlsFiles> tls);

        /** Opens a client that fails a request as soon as probes show that no answer can come. */
        default MetadataClient connectFailingFast(
                List<HostPort> group, Optional<TlsFiles> tls, Supplier<PeerSurvey> survey) {
            return new FailFastClient(connect(group, tls), survey);
        }
    }

    private final Connector connector;
    private final PrintWriter out;
    private PrintWriter err = new PrintWriter(Writer.nullWriter());
    private final Warnings warnings = new Warnings(this);
    private Supplier<List<HostPort>> group = List::of;
    private Supplier<Optional<String>> fallback = Optional::empty;
    private Optional<Path> tls = Optional.empty();
    private OutputFormat format = OutputFormat.TEXT;
    private Optional<RelayClient> api = Optional.empty();
    private Supplier<Wait> waits = Wait::unlimited;
    private Optional<MetadataClient> client = Optional.empty();
    private Optional<PeerSurvey> lastSurvey = Optional.empty();

    /**
     * Creates a session with text output and no metadata group yet.
     *
     * @param connector opens a client of a metadata group
     * @param out receives results
     */
    public Session(Connector connector, PrintWriter out) {
        this.connector = connector;
        this.out = out;
    }

    /** Returns what opens this session's clients, for a command that runs other commands. */
    public Connector connector() {
        return connector;
    }

    public void group(List<HostPort> peers) {
        List<HostPort> named = List.copyOf(peers);
        group = () -> named;
    }

    /**
     * Sets the group from the environment or the configuration file, as {@code
     * host:port,host:port}. It is parsed on use, so a malformed value fails only commands that need
     * the group.
     */
    public void group(String text) {
        group = () -> parseGroup(text);
    }

    /**
     * Sets the lookup that supplies the group's addresses, as {@code host:port,host:port}, if none
     * are configured.
     */
    public void fallback(Supplier<Optional<String>> lookup) {
        fallback = lookup;
    }

    /** Sends the command's requests through the API. */
    public void api(Optional<RelayClient> client) {
        api = client;
    }

    /** Returns the client of the API, if the command uses a login. */
    public Optional<RelayClient> api() {
        return api;
    }

    /** Returns the API's jobs, if the command uses a login. */
    public Optional<ApiJobs> apiJobs() {
        return api.map(relay -> new ApiJobs(relay, new JobProgress(this, err), warnings));
    }

    /**
     * Whether an option, the environment or this machine's configuration names a metadata group.
     */
    public boolean namesGroup() {
        return !group.get().isEmpty()
                || tls.filter(directory -> !ClusterAddresses.in(directory).metadata().isEmpty())
                        .isPresent();
    }

    /** Enables TLS with the files in this directory. */
    public void tls(Path directory) {
        tls = Optional.of(directory);
    }

    /**
     * Loads the TLS files, if TLS is enabled.
     *
     * @throws StorageException {@code INVALID} naming the file that cannot be used
     */
    @Override
    public Optional<TlsFiles> tls() {
        return tls.map(TlsFiles::in);
    }

    /** Returns the TLS directory without validating its files. */
    public Optional<Path> tlsDirectory() {
        return tls;
    }

    /** Sets whether and how long the command waits for its operation. */
    public void waitFor(boolean enabled, Duration timeout) {
        waits = () -> new Wait(enabled, timeout);
    }

    /** Returns the wait that the user has chosen. Its time counts from now. */
    public Wait newWait() {
        return waits.get();
    }

    public void format(OutputFormat chosen) {
        format = chosen;
    }

    public OutputFormat format() {
        return format;
    }

    /**
     * Returns the configured metadata group, or else that of this user's dev cluster.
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
     * Returns the configured metadata group, and never that of a discovered dev cluster.
     *
     * @throws StorageException {@code INVALID} if none is configured
     */
    public List<HostPort> namedGroup() {
        List<HostPort> named = group.get();
        if (named.isEmpty() && tls.isPresent()) {
            named = ClusterAddresses.in(tls.get()).metadata();
        }
        if (named.isEmpty()
                && tls().flatMap(TlsFiles::self).filter(self -> !self.isMember()).isPresent()) {
            throw StorageException.invalid(
                    "this machine is a host, which can only use its volumes: 'ashlar mount', 'attach' and 'doctor' work here. Run this command on a member, or first 'ashlar login' with a token");
        }
        if (named.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "no metadata group is named: add --metadata HOST:PORT,... or set "
                            + GROUP_VARIABLE);
        }
        return named;
    }

    @Override
    public boolean isConfigured() {
        try {
            return !group().isEmpty();
        } catch (StorageException _) {
            return false;
        }
    }

    /** Starts probing the state of each metadata peer. */
    public synchronized PeerSurvey survey() {
        lastSurvey = Optional.of(new MetadataGroup(group(), tls()).survey());
        return lastSurvey.get();
    }

    /** Opens a client that fails early if the group cannot answer. The caller closes it. */
    public MetadataClient connect() {
        return api.isPresent()
                ? api.get()
                : connector.connectFailingFast(group(), tls(), this::runningSurvey);
    }

    private synchronized PeerSurvey runningSurvey() {
        return lastSurvey.filter(probe -> !probe.over().isDone()).orElseGet(this::survey);
    }

    private synchronized MetadataClient client() {
        if (client.isEmpty()) {
            client = Optional.of(connect());
        }
        return client.get();
    }

    @Override
    public Answer submit(Command command) {
        return client().submit(command);
    }

    @Override
    public Answer ask(Query query) {
        return client().ask(query);
    }

    /** Closes the connection. A later request opens a new one. */
    @Override
    public synchronized void close() {
        client.ifPresent(MetadataClient::close);
        client = Optional.empty();
        api.ifPresent(RelayClient::close);
    }

    /**
     * Returns a client for a daemon that must start even if the group or the TLS files are not
     * usable yet. The caller closes it.
     *
     * @throws StorageException {@code INVALID} if no group is configured
     */
    public MetadataClient lazyClient(ProcessRole role) {
        List<HostPort> peers = group();
        return new LazyClient(
                () -> connector.connectFailingFast(peers, tls(), this::survey).limitedTo(role));
    }

    /** Sets the destination of warnings and progress. */
    public void err(PrintWriter writer) {
        err = writer;
    }

    /** Returns the standard error. */
    public PrintWriter err() {
        return err;
    }

    /** Returns the receiver of the command's warnings. */
    public Warnings warnings() {
        return warnings;
    }

    /** Returns the display for one data transfer. */
    public Progress progress() {
        return CopyProgress.of(this, err);
    }

    /** Records a command that must also work without a quorum, or says that it could not. */
    public void recordIfPossible(Audit audit) {
        try {
            audit.record(this);
        } catch (StorageException e) {
            remark("the audit log has no record of this command: " + e.getMessage());
        }
    }

    /** Prints a remark to the standard error, unless the output is for programs. */
    public void remark(String text) {
        if (format == OutputFormat.TEXT) {
            err.println(text);
        }
    }

    /** Prints a result. */
    public void print(Report report) {
        if (format == OutputFormat.JSON) {
            Json.stream(report, piece -> out.print(Printable.lines(piece)));
        } else {
            out.print(Printable.lines(report.text()));
        }
        out.println();
        out.flush();
    }

    /** Prints a report once or, with {@code watch} and text output on a terminal, every second. */
    public void print(boolean watch, Supplier<? extends Report> report) {
        if (watch && format == OutputFormat.TEXT && Terminal.isTerminal()) {
            Terminal.repeat(this::show, report);
        } else {
            print(report.get());
        }
    }

    /** Like {@link #show}, but without a line break. */
    public boolean showPart(String text) {
        out.print(Printable.lines(text));
        return !out.checkError();
    }

    /** Prints text unchanged, and returns false if the output is closed or has failed. */
    public boolean show(String text) {
        out.println(text);
        return !out.checkError();
    }

    /**
     * Prints one result of a stream on one line, and returns false if the output is closed or has
     * failed.
     */
    public boolean printLine(Report report) {
        out.println(
                Printable.lines(format == OutputFormat.JSON ? Json.line(report) : report.text()));
        return !out.checkError();
    }

    /** Formats an error as JSON, with its stable number, its code's name and its message. */
    static String json(StorageException error) {
        return Json.text(
                Map.of(
                        "error",
                        Map.of(
                                "number", error.code().number(),
                                "code", error.code().name(),
                                "message", String.valueOf(error.getMessage()))));
    }

    /** Parses a comma-separated list of addresses, which may be empty. */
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
