package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.codahale.metrics.MetricRegistry;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.RaftMetadataClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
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
        return server.config();
    }

    void start(String name) {
        start(name, silence::around);
    }

    /** Starts a server whose metadata client is wrapped by {@code around}. */
    void start(String name, UnaryOperator<MetadataClient> around) {
        MetadataClient own = around.apply(RaftMetadataClient.connect(metadata).abridgingViews());
        StorageServer server =
                StorageServer.start(
                        config(name, home(name)),
                        own,
                        metrics.computeIfAbsent(name, n -> new Metrics()),
                        0);
        servers.put(name, server);
        parts.push(own);
        parts.push(server);
    }

    /** Starts a second process of a server from a copy of its directory, at other addresses. */
    StorageServer startCopy(String name, Path home) {
        MetadataClient own = RaftMetadataClient.connect(metadata);
        parts.push(own);
        StorageServer copy = StorageServer.start(config(name, home), own, new Metrics(), 0);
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

    /** Submits a command that must get this kind of answer. */
    <A extends Answer> A submit(Command command, Class<A> expected) {
        Answer answer = client.submit(command);
        return assertInstanceOf(expected, answer, answer::toString);
    }

    void done(Command command) {
        submit(command, Answer.Done.class);
    }

    /** Submits a command that must not be rejected. */
    Answer accepted(Command command) {
        Answer answer = client.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
        return answer;
    }

    void createVolume(String name, long bytes) {
        createVolume(name, bytes, 0, new VolumePolicy(3, 2));
    }

    VolumeView createVolume(String name, long bytes, long extentBytes, VolumePolicy policy) {
        Command create =
                new Command.CreateVolume(UUID.randomUUID(), name, bytes, extentBytes, policy);
        return submit(create, Answer.Volume.class).view();
    }

    /** Plans a snapshot, and waits until it is taken. */
    SnapshotId snapshot(String volume, String name) {
        List<Command.WantedSnapshot> wanted = List.of(new Command.WantedSnapshot(volume, name));
        Command plan = new Command.PlanSnapshots(UUID.randomUUID(), wanted, 0, false);
        SnapshotId id = submit(plan, Answer.Snapshots.class).snapshots().getFirst().id();
        Predicate<SnapshotRow> taken = row -> row.id().equals(id) && row.taken();
        await("the snapshot is taken", volume, view -> view.snapshots().stream().anyMatch(taken));
        return id;
    }

    void cloneSnapshot(String volume, String snapshot, String name, VolumePolicy policy) {
        submit(
                new Command.CloneSnapshot(UUID.randomUUID(), volume, snapshot, name, 0, policy),
                Answer.Volume.class);
    }

    VolumeView view(String volume) {
        Answer answer = client.ask(new Query.ShowVolume(volume));
        return assertInstanceOf(Answer.Volume.class, answer, answer::toString).view();
    }

    VolumeRow row(String volume) {
        return view(volume).volume();
    }

    /** Waits until the rows of a volume meet a condition. */
    void await(String what, String volume, Predicate<VolumeView> condition) {
        Query show = new Query.ShowVolume(volume);
        Await.until(
                what,
                120,
                () -> client.ask(show) instanceof Answer.Volume now && condition.test(now.view()));
    }

    /** Returns where a server keeps its mirror of a volume with one extent. */
    LocationRow location(String volume, String server) {
        return view(volume).locations().values().stream()
                .filter(location -> location.server().name().equals(server))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the space that the devices have reported, ordered by server. */
    List<ServerReport.DeviceSpace> deviceSpaces() {
        Answer.Servers found = (Answer.Servers) client.ask(new Query.ListServers(true));
        Map<ServerId, ServerReport> reports = new TreeMap<>(found.reports());
        return reports.values().stream().flatMap(report -> report.devices().stream()).toList();
    }

    /** Returns the number of blocks that the running servers have repaired. */
    long repairedBlocks() {
        return names().stream().mapToLong(name -> count(name, "coordinator.blocks.repaired")).sum();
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

    /** Reads a JMX attribute of the exported device, or returns -1 if there is none yet. */
    static long deviceMetric(String attribute) throws JMException {
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        Set<ObjectName> names = beans.queryNames(new ObjectName("ashlar:type=device,*"), null);
        return names.isEmpty() ? -1 : (Long) beans.getAttribute(names.iterator().next(), attribute);
    }

    /** The bytes that a server has received from the others, without their probes. */
    long receivedBytes(String server) {
        MetricRegistry registry = metrics(server).registry();
        return registry.counter("net.received.bytes").getCount()
                - registry.counter("net.received.probe.bytes").getCount();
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

    /** Reads the start of a volume through a new connection. */
    byte[] read(String server, String volume, int length) throws IOException {
        try (NbdClient reader = connect(server, volume)) {
            return reader.read(0, length);
        }
    }

    /** Writes the start of a volume through a new connection, and flushes. */
    void writeAndFlush(String server, String volume, byte[] data) throws IOException {
        try (NbdClient writer = connect(server, volume)) {
            writer.write(0, data);
            writer.flush();
        }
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
