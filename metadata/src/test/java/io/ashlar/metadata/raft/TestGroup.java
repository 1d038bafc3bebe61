package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.register;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs three metadata peers in this process, on free ports. */
public final class TestGroup implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The timeout for a peer's start. The first start in a JVM is slow: it loads classes. */
    static final Duration START = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(TestGroup.class);
    private static final int LOWEST_PORT = 10_000;
    private static final int HIGHEST_PORT = 32_000;

    private final Path directory;
    private final List<PeerAddress> peers;
    private final UnaryOperator<PeerConfig> settings;
    private final Map<String, MetadataPeer> running = new HashMap<>();
    private Disk disk = Disk.REAL;

    TestGroup(Path directory, UnaryOperator<PeerConfig> settings) {
        this.directory = directory;
        this.settings = settings;
        List<Integer> ports = freePorts(3);
        this.peers = new ArrayList<>();
        for (int n = 1; n <= 3; n++) {
            peers.add(new PeerAddress("m" + n, new HostPort("127.0.0.1", ports.get(n - 1))));
        }
    }

    /**
     * Returns ports below Linux's ephemeral range, so that no outgoing connection can take one
     * before its peer listens.
     */
    static List<Integer> freePorts(int count) {
        Set<Integer> free = new HashSet<>();
        while (free.size() < count) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST_PORT, HIGHEST_PORT);
            try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                free.add(probe.getLocalPort());
            } catch (IOException e) {
                LOG.debug("{} is taken", port, e);
            }
        }
        return List.copyOf(free);
    }

    /** Returns loopback addresses with {@link #freePorts}. */
    static List<HostPort> freeAddresses(int count) {
        return freePorts(count).stream().map(port -> new HostPort("127.0.0.1", port)).toList();
    }

    /** Returns a group whose sessions last a minute, for tests that send no heartbeats. */
    static TestGroup withLongSessions(Path directory) {
        return withLongSessions(directory, c -> c);
    }

    static TestGroup withLongSessions(Path directory, UnaryOperator<PeerConfig> settings) {
        return new TestGroup(
                directory, c -> settings.apply(c.withSessionTerm(Duration.ofMinutes(1))));
    }

    /** Configures a group of one, on a free port. */
    static PeerConfig singlePeer(Path directory) {
        return PeerConfig.of("m1", "m1@" + freeAddresses(1).getFirst(), directory);
    }

    /** Builds a Ratis server with a peer's settings, and another state machine. */
    static RaftServer ratisServer(
            HostPort self, List<HostPort> members, Path directory, StateMachine machine)
            throws IOException {
        return RaftServer.newBuilder()
                .setServerId(Group.peerId(self))
                .setProperties(RatisSettings.peer(PeerConfig.of("m1", "m1@" + self, directory)))
                .setStateMachine(machine)
                .setGroup(Group.of(members))
                .build();
    }

    /** Returns the log file to which the peer with this directory appends. */
    static Path openSegment(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(PeerDirectory.log(directory).resolve("current"))) {
            return files.filter(file -> file.getFileName().toString().contains("inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    PeerConfig config(String id) {
        return settings.apply(PeerConfig.of(id, PeerAddress.format(peers), directory.resolve(id)));
    }

    /** Sets the disk for peers that start from now on. */
    void startOn(Disk other) {
        disk = other;
    }

    MetadataPeer peer(String id) {
        return Optional.ofNullable(running.get(id)).orElseThrow();
    }

    List<HostPort> addresses() {
        return peers.stream().map(PeerAddress::address).toList();
    }

    /** Starts all peers and waits for a leader. */
    TestGroup startAll() {
        peers.forEach(p -> start(p.id()));
        await(START, () -> leading().isPresent());
        return this;
    }

    void start(String id) {
        running.put(
                id,
                MetadataPeer.start(
                        config(id), (reason, cause) -> fail(id + ": " + reason, cause), disk));
    }

    void stop(String id) {
        Optional.ofNullable(running.remove(id)).ifPresent(MetadataPeer::close);
    }

    /**
     * Starts a peer at a new address, configured with all peers except the one that it replaces.
     */
    void startInsteadOf(String lost, String id) {
        List<PeerAddress> now = new ArrayList<>(peers);
        now.removeIf(peer -> peer.id().equals(lost));
        now.add(new PeerAddress(id, new HostPort("127.0.0.1", freePorts(1).getFirst())));
        PeerConfig config = PeerConfig.of(id, PeerAddress.format(now), directory.resolve(id));
        running.put(
                id,
                MetadataPeer.start(
                        settings.apply(config),
                        (reason, cause) -> fail(id + ": " + reason, cause)));
    }

    /** Waits until a peer that began with an empty directory has a vote. */
    void awaitMember(String id) {
        await(() -> peer(id).isMember());
    }

    /** Deletes a stopped peer's directory, as if its disk were lost. */
    void erase(String id) {
        Path lost = config(id).directory();
        try (Stream<Path> files = Files.walk(lost)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies a stopped peer's directory, as the snapshot of a virtual machine does. */
    void saveImage(String id) {
        copy(directory.resolve(id), directory.resolve(id + "-image"));
    }

    /** Puts a stopped peer's directory back to its image. */
    void restoreImage(String id) {
        erase(id);
        copy(directory.resolve(id + "-image"), directory.resolve(id));
    }

    static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns Ratis' view of a running peer. */
    RaftServer.Division division(String id) {
        try {
            return peer(id).server().getDivision(Group.ID);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    RaftMetadataClient client() {
        return client(RaftMetadataClient.DEFAULT_LIMIT);
    }

    RaftMetadataClient client(Duration timeout) {
        return new RaftMetadataClient(addresses(), timeout);
    }

    /** Registers server n through a new client. */
    void addServer(int n) {
        try (RaftMetadataClient client = client()) {
            registerServer(client, n);
        }
    }

    /** Repeats the registration of server n until the group accepts it. */
    static void registerServer(RaftMetadataClient client, int n) {
        await(() -> client.submit(register(n, 1)) instanceof Answer.Registered);
    }

    static void registerServers(RaftMetadataClient client, int count) {
        for (int n = 1; n <= count; n++) {
            registerServer(client, n);
        }
    }

    static int serverCount(RaftMetadataClient client) {
        return ((Answer.Servers) client.ask(new Query.ListServers())).servers().size();
    }

    static List<String> volumeNames(RaftMetadataClient client) {
        return ((Answer.Volumes) client.ask(new Query.ListVolumes()))
                .volumes().stream().map(VolumeRow::name).toList();
    }

    /** Waits for a leader, and returns its id. */
    String leader() {
        await(() -> leading().isPresent());
        return leading().orElseThrow();
    }

    private Optional<String> leading() {
        return running.entrySet().stream()
                .filter(e -> e.getValue().leads())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the id of any follower. */
    String follower() {
        String leader = leader();
        return running.keySet().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }

    /** Waits for a condition, with a timeout that is long enough for a busy machine. */
    public static void await(BooleanSupplier condition) {
        await(TIMEOUT, condition);
    }

    static void await(Duration timeout, BooleanSupplier condition) {
        long end = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > end) {
                fail("did not come about within " + timeout.toSeconds() + " s");
            }
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Override
    public void close() {
        stopAll();
    }

    void stopAll() {
        // In parallel, because each peer takes a second to close.
        running.values().stream()
                .map(peer -> CompletableFuture.runAsync(peer::close, Thread.ofPlatform()::start))
                .toList()
                .forEach(CompletableFuture::join);
        running.clear();
    }
}
