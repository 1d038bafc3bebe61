package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.catalog.Reachability;
import io.ashlar.metadata.catalog.Reader;
import io.ashlar.metadata.catalog.Repairs;
import io.ashlar.metadata.catalog.balance.Balancer;
import io.ashlar.metadata.catalog.health.VolumeScan;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StalledCopy;
import io.ashlar.metadata.model.VolumeView;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An in-memory cluster: the real catalog, repairs and balancer, with fake servers. After each
 * change, they all run until nothing is left to do.
 */
public final class FakeSite implements MetadataClient {

    public static final String PEER = "m1@127.0.0.1:1";
    private static final int MAX_ROUNDS = 100;

    private long now = 1_800_000_000_000L;
    public final Catalog catalog =
            new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), () -> now);
    private final Map<ServerId, FakeServer> servers = new TreeMap<>();
    public final FakeCoordinator coordinator = new FakeCoordinator(catalog, servers);
    private final Reachability heard = new Reachability();
    private final Repairs repairs = new Repairs();
    private final Balancer balancer = new Balancer();
    private final List<Socket> ports = new ArrayList<>();

    /** The address of the metadata group, which commands probe. */
    public final HostPort address = closedPort();

    /** The metadata peers, and those that do not answer the leader. They are never contacted. */
    public final List<String> peers = new ArrayList<>(List.of(PEER));

    public final Set<String> peersDown = new HashSet<>();

    public final Set<String> slowPeers = new HashSet<>();

    /** The copies that the leader has found to be stalled. */
    public final List<StalledCopy> stalled = new ArrayList<>();

    /** The bytes in each mirror of a volume. */
    private final Map<VolumeId, Long> written = new HashMap<>();

    /** Runs after each command of a client. It may throw, which loses the reply. */
    public Consumer<Command> afterCommand = _ -> {};

    /** Runs before each query of a client. */
    public Consumer<Query> beforeQuery = _ -> {};

    FakeSite(int count) {
        for (int i = 0; i < count; i++) {
            addServer();
        }
    }

    /** Reserves a loopback port that refuses connections. */
    private HostPort closedPort() {
        Socket socket = CommandRunner.reservePort();
        ports.add(socket);
        return new HostPort(socket.getLocalAddress().getHostAddress(), socket.getLocalPort());
    }

    public void addServer() {
        ServerId id = new ServerId("server-" + (servers.size() + 1));
        servers.put(id, new FakeServer(id, closedPort()));
        start(id.name());
    }

    public FakeServer server(String name) {
        return Objects.requireNonNull(servers.get(new ServerId(name)), name);
    }

    /** Starts or restarts a server. */
    public void start(String name) {
        FakeServer server = server(name);
        if (server.up) {
            accept(new Command.ExpireServer(server.id, server.nonce));
        }
        server.nonce++;
        server.connections.clear();
        server.up = true;
        accept(server.registration());
        if (server.nvme) {
            accept(new Command.AdvertiseNvme(server.process(), Optional.of(server.address)));
        }
        settle();
    }

    public void stop(String... names) {
        for (String name : names) {
            FakeServer server = server(name);
            server.up = false;
            accept(new Command.ExpireServer(server.id, server.nonce));
        }
        settle();
    }

    /** Changes a running server. */
    public void change(String name, Consumer<FakeServer> change) {
        change.accept(server(name));
        settle();
    }

    public void changeAll(Consumer<FakeServer> change) {
        servers.values().forEach(change);
        settle();
    }

    /** Stops servers with a loss of their unflushed writes. */
    public void cutPower(String... names) {
        for (String name : names) {
            mirrorsOn(server(name)).forEach(at -> server(name).suspects.add(at.mirror()));
        }
        stop(names);
    }

    public void failDisk(String name) {
        accept(new Command.ReportDevice(server(name).id, server(name).disk().id, true));
        settle();
    }

    /** Restarts a server with an empty disk at the path of its first one. */
    public void replaceDisk(String name) {
        server(name).disks.set(0, new FakeServer.Disk(server(name).disk().path));
        start(name);
    }

    public void rollBack(String name) {
        FakeServer server = server(name);
        List<InSyncMirror> mirrors = new ArrayList<>();
        for (LocationRow at : mirrorsOn(server)) {
            ExtentRow extent = catalog.tables().extents().get(at.extent()).orElseThrow();
            mirrors.add(
                    new InSyncMirror(
                            at.mirror(), extent.volume(), extent.setVersion(), extent.flushed()));
        }
        accept(new Command.ReportRollback(server.process(), server.disk().id, mirrors));
        settle();
    }

    /** Writes to a volume, after which each of its mirrors has this size. */
    public void write(String volume, long bytes) {
        written.put(view(volume).volume().id(), bytes);
        coordinator.write(view(volume).volume());
        settle();
    }

    public VolumeView view(String volume) {
        return catalog.volume(volume);
    }

    /** Returns the server of a mirror of the volume's first extent. */
    public String holder(String volume, int index) {
        MirrorId mirror = view(volume).extents().getFirst().mirrors().get(index);
        return catalog.tables().locations().get(mirror).orElseThrow().server().name();
    }

    public long now() {
        return now;
    }

    public void pass(Duration time) {
        now += time.toMillis();
        settle();
    }

    /** Applies a command of a daemon. */
    public void accept(Command command) {
        Answer answer = catalog.submit(command);
        assertFalse(answer instanceof Answer.Rejected, answer::toString);
    }

    /** Returns the rows that commands can change, for comparison. */
    public String rows() {
        return catalog.tables().volumes().rows() + " " + catalog.tables().extents().rows();
    }

    public synchronized void settle() {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            servers.values().stream().filter(server -> server.up).forEach(this::report);
            long nanos = Duration.ofMillis(now).toNanos();
            List<Command> due = repairs.due(catalog.tables(), group().observed(), nanos);
            if (due.isEmpty()) {
                due = balancer.due(catalog.tables(), group().view(), nanos);
            }
            due.forEach(catalog::submit);
            if (!coordinator.work() && due.isEmpty()) {
                return;
            }
        }
        fail("the cluster does not settle: " + rows());
    }

    private void report(FakeServer server) {
        Map<LocationRow, Long> bytes = new LinkedHashMap<>();
        List<MirrorSpace> sizes = new ArrayList<>();
        for (LocationRow at : mirrorsOn(server)) {
            VolumeId volume = catalog.tables().extents().get(at.extent()).orElseThrow().volume();
            List<SnapshotId> snapshots =
                    Views.snapshots(catalog.tables(), volume).stream()
                            .map(SnapshotRow::id)
                            .toList();
            long size = written.getOrDefault(volume, 0L);
            bytes.put(at, size);
            sizes.add(
                    new MirrorSpace(
                            at.mirror(),
                            true,
                            snapshots,
                            size == 0
                                    ? List.of()
                                    : List.of(new MirrorSpace.Span(0, snapshots.size(), size))));
        }
        Query.Heartbeat heartbeat = server.heartbeat(servers.values(), bytes);
        Query.ReportSizes report =
                new Query.ReportSizes(server.id, server.nonce, 0, sizes, server.devices());
        catalog.ask(heartbeat);
        catalog.ask(report);
        heard.heard(heartbeat);
        heard.heard(report);
        if (!server.outdated) {
            heard.heard(new Query.ReportClients(server.id, server.nonce, server.clients));
        }

        Query.ReportPaths paths =
                new Query.ReportPaths(
                        server.id,
                        server.nonce,
                        0,
                        List.copyOf(server.connections.values()),
                        List.of(),
                        true);
        catalog.ask(paths);
        heard.heard(paths);
    }

    private List<LocationRow> mirrorsOn(FakeServer server) {
        return catalog.tables().locations().rows().stream()
                .filter(at -> at.server().equals(server.id))
                .toList();
    }

    private GroupState group() {
        heard.poll(catalog.tables(), Duration.ofMillis(now).toNanos());
        Map<ServerId, ServerReport> reports = heard.reports(catalog.tables());
        Map<String, Integer> levels =
                peers.stream()
                        .collect(
                                Collectors.toMap(peer -> peer, _ -> ClusterVersion.LATEST.level()));
        return new GroupState(
                peers,
                "m1",
                0,
                Duration.ofSeconds(2),
                LeaderView.of(reports, Reachability.cutOff(catalog.tables(), reports), levels, now)
                        .with(
                                new LeaderView.Findings(
                                        heard.impairments(catalog.tables())
                                                .withSlowPeers(slowPeers),
                                        stalled,
                                        List.of(),
                                        new VolumeScan().poll(catalog.tables(), now, 0))));
    }

    @Override
    public synchronized Answer submit(Command command) {
        Answer answer = catalog.submit(command);
        afterCommand.accept(command);
        settle();
        return answer;
    }

    @Override
    public synchronized Answer ask(Query query) {
        beforeQuery.accept(query);

        return Reader.answer(catalog.tables(), group(), () -> peersDown, query);
    }

    /** Commands close their client, so this keeps the site running. */
    @Override
    public void close() {}

    void releasePorts() throws IOException {
        for (Socket port : ports) {
            port.close();
        }
    }
}
