package io.ashlar.dataplane.server;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.RaftMetadataClient;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A metadata peer and three storage servers in this process. Groups of three are tested in their
 * own module, and over processes. The scrub and the balancer run only on request, because they
 * change files and move mirrors under a test.
 */
final class TestCluster implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);

    private final Path directory;
    private final String metadata;
    private final MetadataClient client;
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Map<String, StorageServer> servers = new TreeMap<>();
    private final Map<String, Metrics> metrics = new TreeMap<>();
    private final Consumer<ServerSetup> setUp;
    private final MetadataSilence silence = new MetadataSilence();

    TestCluster(Path directory) throws IOException {
        this(directory, _ -> {});
    }

    /** Every server is set up as {@code setUp} changes it. */
    TestCluster(Path directory, Consumer<ServerSetup> setUp) throws IOException {
        this(directory, setUp, UnaryOperator.identity());
    }

    /** Also changes the configuration of the metadata peer. */
    TestCluster(Path directory, Consumer<ServerSetup> setUp, UnaryOperator<PeerConfig> setUpPeer)
            throws IOException {
        this.directory = directory;
        this.setUp = setUp;
        metadata = freeAddress().toString();
        parts.push(
                MetadataPeer.start(
                        setUpPeer.apply(
                                PeerConfig.of("m", "m@" + metadata, directory.resolve("m")))));
        MetadataClient group = RaftMetadataClient.connect(metadata);
        client =
                ScriptedClient.around(group)
                        .answer(Command.class, command -> submitWhenReady(group, command));
        parts.push(client);
        awaitGroup();
        balance(false);
        for (int i = 1; i <= 3; i++) {
            start("server-" + i);
        }
    }

    /** A new leader refuses the command until it knows the feature level of its group. */
    void balance(boolean on) {
        Await.until(
                "the balancer is switched",
                60,
                () -> client.submit(new Command.SwitchBalancer(on)) instanceof Answer.Done);
    }

    /** Retries commands refused as {@code UNAVAILABLE}, as real callers must. */
    private static Answer submitWhenReady(MetadataClient group, Command command) {
        long deadline = System.nanoTime() + Duration.ofSeconds(10).toNanos();
        Answer answer = group.submit(command);
        while (answer instanceof Answer.Rejected(ErrorCode code, _)
                && code == ErrorCode.UNAVAILABLE
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(50_000_000);
            answer = group.submit(command);
        }
        return answer;
    }

    /** On a busy machine the first election takes longer than a client waits for an answer. */
    private void awaitGroup() {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!answers(deadline)) {
            LockSupport.parkNanos(10_000_000);
        }
    }

    private boolean answers(long deadline) {
        try {
            return client.ask(new Query.ShowStatus(true)) instanceof Answer.Status;
        } catch (StorageException e) {
            if (System.nanoTime() - deadline > 0) {
                throw e;
            }
            return false;
        }
    }

    /** Below the range from which Linux takes the local ports of outgoing connections. */
    private static HostPort freeAddress() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(10_000, 32_000);
            try (ServerSocket probe = new ServerSocket(port)) {
                return new HostPort("127.0.0.1", probe.getLocalPort());
            } catch (IOException e) {
                LOG.debug("{} is taken", port, e);
            }
        }
    }

    private ServerConfig config(String name, Path home) {
        ServerSetup server = new ServerSetup(name, home);
        setUp.accept(server);
        return server.config(metadata);
    }

    void start(String name) {
        start(name, silence::around);
    }

    /** Starts a server whose metadata client is wrapped by {@code around}. */
    void start(String name, UnaryOperator<MetadataClient> around) {
        MetadataClient own = around.apply(RaftMetadataClient.connect(metadata));
        StorageServer server =
                StorageServer.start(
                        config(name, home(name)),
                        own,
                        metrics.computeIfAbsent(name, n -> new Metrics()));
        servers.put(name, server);
        parts.push(own);
        parts.push(server);
    }

    /** Starts a second process of a server from a copy of its directory, at other addresses. */
    StorageServer startCopy(String name, Path home) {
        MetadataClient own = RaftMetadataClient.connect(metadata);
        parts.push(own);
        StorageServer copy = StorageServer.start(config(name, home), own, new Metrics());
        parts.push(copy);
        return copy;
    }

    /** A server's directory, which has its device. */
    Path home(String server) {
        return directory.resolve(server);
    }

    StorageServer server(String name) {
        return Objects.requireNonNull(servers.get(name), name);
    }

    void createVolume(String name, long bytes) {
        Answer answer =
                client.submit(
                        new Command.CreateVolume(
                                UUID.randomUUID(), name, bytes, 0, new VolumePolicy(3, 2)));
        if (answer instanceof Answer.Rejected) {
            throw new AssertionError(answer);
        }
    }

    /** Under which epoch a volume is leased. */
    long epoch(String volume) {
        return client.ask(new Query.ShowVolume(volume)) instanceof Answer.Volume found
                ? found.view().volume().lease().epoch()
                : 0;
    }

    Optional<String> holder(String volume) {
        return client.ask(new Query.ShowVolume(volume)) instanceof Answer.Volume found
                ? found.view().volume().lease().holder().map(Holder::server).map(ServerId::name)
                : Optional.empty();
    }

    /** Blocks all servers' requests to the metadata group until {@link #endSilence}. */
    void silenceMetadata() {
        silence.set(true);
    }

    /** Ends the outage, and waits until the group considers all servers alive. */
    void endSilence() {
        silence.set(false);
        while (!(client.ask(new Query.ListServers()) instanceof Answer.Servers found
                && found.servers().stream().allMatch(row -> row.state() == ServerState.ALIVE))) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
    }

    /** Returns a server's metrics. Only one server's metrics can be exported at a time. */
    Metrics metrics(String server) {
        return Objects.requireNonNull(metrics.get(server), server);
    }

    /** How often a meter of a server was marked. */
    long count(String server, String meter) {
        return metrics(server).registry().meter(meter).getCount();
    }

    /** Where the one device of a server is. */
    Path device(String server) {
        return home(server).resolve("d");
    }

    /** The row of that device. */
    DeviceRow deviceRow(String server) {
        if (client.ask(new Query.ListServers()) instanceof Answer.Servers found) {
            for (DeviceRow row : found.devices()) {
                if (row.server().name().equals(server)) {
                    return row;
                }
            }
        }
        throw new AssertionError("no device of " + server);
    }

    /** How many mirrors of a volume's first extent are in sync. */
    int inSync(String volume) {
        return client.ask(new Query.ShowVolume(volume)) instanceof Answer.Volume found
                ? found.view().extents().getFirst().inSync().size()
                : 0;
    }

    /** Of the cluster's metadata group. */
    MetadataClient client() {
        return client;
    }

    List<String> names() {
        return List.copyOf(servers.keySet());
    }

    NbdClient connect(String server, String volume) throws IOException {
        return new NbdClient(nbd(server), volume);
    }

    HostPort nbd(String server) {
        return server(server).nbdAddress();
    }

    /** Ends a server as an operator would. */
    void stop(String name) {
        StorageServer server = Objects.requireNonNull(servers.remove(name), name);
        parts.remove(server);
        server.close();
    }

    @Override
    public void close() {
        Closing.all(parts);
    }
}
