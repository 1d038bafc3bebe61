package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.codahale.metrics.Counting;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.server.Security;
import io.ashlar.dataplane.server.ServerConfig;
import io.ashlar.dataplane.server.StorageServer;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.api.ApiServer;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.runner.Runner;
import io.ashlar.ops.testing.FaultyClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A metadata peer, servers, an API instance and a runner in the test's JVM, which also runs their
 * commands. They use real sockets and files, so the JVM's counters cover all work of an operation.
 */
final class InProcessSite implements AutoCloseable {

    static final Duration LIMIT = Duration.ofMinutes(3);

    /**
     * With tenfold overcommitment, it has room for two volumes of 16 TiB. It preallocates 7 GiB.
     */
    private static final ByteSize DEVICE_SIZE = ByteSize.parse("3400GiB");

    private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
    private static final Pattern REQUEST_METRICS =
            Pattern.compile("nbd\\.requests\\..*|net\\.sent\\.frames|metadata\\.client\\.requests");

    private record Server(StorageServer process, MetadataClient client) {}

    private final Path directory;
    private final List<HostPort> group;
    private final MetadataPeer peer;
    private final MetadataClient metadata;
    private final FaultyClient commandClient;
    private final FaultyClient.Rule<Object> commandRequests;
    private final ApiServer api;
    private final Runner runner;
    private final SequencedMap<String, Server> servers = new TreeMap<>();

    /** The number of mirrors in each server's latest listing. */
    private final Map<String, Integer> listedMirrors = new ConcurrentHashMap<>();

    /** Includes those of stopped servers, so that no count falls. */
    private final List<Metrics> metrics = new ArrayList<>();

    /** Starts everything but the servers. */
    InProcessSite(Path directory) throws IOException {
        this.directory = directory;
        group = List.of(new HostPort("127.0.0.1", LocalCluster.freePort()));
        peer =
                MetadataPeer.start(
                        PeerConfig.of("m", "m@" + group.getFirst(), directory.resolve("m")));
        metadata = new RaftMetadataClient(group, LIMIT).abridgingViews();
        commandClient = new FaultyClient(metadata);
        commandRequests = commandClient.on(Object.class).before(_ -> {});
        ApiSettings settings = new ApiSettings(Optional.empty(), Map.of(), Optional.empty());
        api = ApiServer.start(ANY_PORT, Optional.empty(), settings, group, Optional.empty());
        runner = Runner.start("runner", group, Optional.empty());
    }

    /** Direct writes are off, because {@link GrowthCost} would not count them. */
    void startServer(String name, ServerConfig.Scrub scrub) {
        ServerConfig config =
                new ServerConfig(
                        new ServerId(name),
                        name,
                        directory.resolve(name),
                        List.of(new DeviceConfig(directory.resolve(name + "-device"), DEVICE_SIZE)),
                        ANY_PORT,
                        ANY_PORT,
                        List.of(),
                        Optional.empty(),
                        1,
                        Timing.DEFAULT,
                        ServerConfig.DEFAULT_RESYNC,
                        scrub,
                        Security.NONE,
                        ServerConfig.DEFAULT_MAP,
                        ServerConfig.Advertised.NOTHING,
                        /* directWrites= */ false,
                        /* inlineIo= */ true,
                        ServerConfig.DEFAULT_LEASE_FOLLOW_DELAY,
                        Optional.empty());
        RaftMetadataClient client =
                RaftMetadataClient.ofServer(group, Optional.empty(), config.directory())
                        .abridgingViews();
        metrics.add(new Metrics());
        client.countIn(metrics.getLast());
        FaultyClient observed = new FaultyClient(client);
        observed.on(Query.ListMirrors.class)
                .after((_, answer) -> {
                    if (answer instanceof Answer.MirrorsOn placed && placed.knownMirrors().any()) {
                        listedMirrors.put(name, placed.mirrors().size());
                    }
                });
        servers.put(
                name,
                new Server(StorageServer.start(config, observed, metrics.getLast(), 0), client));
    }

    /** A server learns only every few seconds which of its mirrors it may delete. */
    void awaitEmptied(String server) {
        Await.until(
                server + " deletes its mirrors",
                LIMIT,
                () -> listedMirrors.getOrDefault(server, -1),
                count -> count == 0);
    }

    /** Makes a stopped server scrub at its next start. */
    void forgetScrubs(String name) {
        try {
            Files.delete(directory.resolve(name + "-device/scrub"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stopServers() {
        for (Server server : servers.values()) {
            server.process().close();
            server.client().close();
        }
        servers.clear();
    }

    /** Runs a command that must succeed. "DIR" stands for the site's directory. */
    String run(String line) {
        return run(0, line);
    }

    private String run(int code, String line) {
        String words =
                line.replace("DIR", directory.toString()) + " --metadata " + group.getFirst();
        return assertTimeoutPreemptively(
                LIMIT, () -> CommandRunner.on(commandClient).ashlar(code, words), line);
    }

    /** Runs a rewrite, and keeps it from recording its end. */
    void runInterrupted(String line) {
        var refusal =
                commandClient.on(Command.EndRewrite.class).refuse(ErrorCode.IO, "interrupted");
        run(1, line);
        refusal.end();
    }

    /** Registers the remote "other". */
    void pullFrom(InProcessSite other) throws IOException {
        String created = other.run("token create other --role replication --remote other --json");
        Files.writeString(
                directory.resolve("token"), LocalCluster.json(created).get("secret").asString());
        run("remote add other --mirrors 1 --token-file DIR/token --url " + other.api.url());
    }

    HostPort nbd() {
        return servers.firstEntry().getValue().process().nbdAddress();
    }

    void awaitProblem(ProblemKind kind) {
        Await.until(
                "the problem " + kind.id(),
                LIMIT,
                () -> metadata.ask(new Query.ShowStatus(), Answer.Status.class).problems(),
                problems ->
                        problems.stream().anyMatch(problem -> problem.kind().equals(kind.id())));
    }

    /**
     * Counts NBD requests, frames between servers, and metadata requests of servers and commands.
     */
    long requests() {
        return commandRequests.seen() + count(REQUEST_METRICS.asMatchPredicate());
    }

    /** Sums the servers' counters with matching names. */
    long count(Predicate<String> name) {
        return metrics.stream()
                .flatMap(each -> each.registry().getMetrics().entrySet().stream())
                .filter(metric -> name.test(metric.getKey()))
                .mapToLong(metric -> ((Counting) metric.getValue()).getCount())
                .sum();
    }

    @Override
    public void close() {
        try (peer;
                metadata;
                api) {
            runner.close();
            stopServers();
        }
    }
}
