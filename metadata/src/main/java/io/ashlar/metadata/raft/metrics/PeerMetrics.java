package io.ashlar.metadata.raft.metrics;

import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Instances;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.catalog.GroupState;
import io.ashlar.metadata.raft.machine.CatalogStateMachine;
import io.ashlar.metadata.raft.machine.Leadership;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.store.LiveTables;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the metrics of a metadata peer and, while it is the leader, of the cluster. Its own
 * thread checks for changes every two seconds, so a scrape never waits for the tables' lock.
 */
public final class PeerMetrics implements Export {

    private static final Logger LOG = LoggerFactory.getLogger(PeerMetrics.class);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The interval at which file sizes are measured. They change even without new log entries, when
     * RocksDB compacts.
     */
    private static final long MEASURE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The longest interval between two health checks. Health also changes with heartbeats. */
    private static final long HEALTH_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A health check may read all volumes, so it gets only this part of the time. */
    private static final int HEALTH_PAUSE_FACTOR = 10;

    /**
     * The Raft state of this peer. If it has not changed, no metric has changed either, except for
     * file sizes and backup ages.
     */
    private record State(
            boolean leading,
            boolean leaderKnown,
            long term,
            long written,
            long committed,
            long applied,
            long snapshot) {}

    private final Metrics metrics;
    private final String peer;
    private final Path peerDirectory;
    private final RaftServer server;
    private final Leadership leadership;
    private final Instances<GroupSample> peers;
    private final Instances<ClusterSample> clusters;
    private final Instances<ServerSample> servers;
    private final Instances<BackupSample> backups;
    private final Instances<DrillSample> drills;
    private final Instances<TokenSample> tokens;
    private final SpaceMetrics space;
    private final Instances<ProblemSample> problems;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<State> shown = Optional.empty();
    private long shownAt;
    private boolean healthOutdated = true;
    private long healthShownAt = System.nanoTime();
    private long healthTook;

    public PeerMetrics(
            Metrics metrics,
            String peer,
            Path peerDirectory,
            RaftServer server,
            Leadership leadership) {
        this.metrics = metrics;
        this.peer = peer;
        this.peerDirectory = peerDirectory;
        this.server = server;
        this.leadership = leadership;
        this.peers = new Instances<>(metrics, "metadata", GroupSample.class);
        this.clusters = new Instances<>(metrics, "cluster", ClusterSample.class);
        this.servers = new Instances<>(metrics, "server", ServerSample.class);
        this.backups = new Instances<>(metrics, "backup", BackupSample.class);
        this.drills = new Instances<>(metrics, "drill", DrillSample.class);
        this.tokens = new Instances<>(metrics, "token", TokenSample.class);
        this.space = new SpaceMetrics(metrics);
        this.problems = new Instances<>(metrics, "problem", ProblemSample.class);
        Thread.ofPlatform().daemon().name(peer + "-metrics").start(this::run);
    }

    private void run() {
        try {
            do {
                poll();
            } while (!closed.await(POLL_INTERVAL_NANOS, TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() {
        try {
            RaftServer.Division division = server.getDivision(Group.ID);
            State state = state(division);
            long now = System.nanoTime();
            boolean changed = !shown.equals(Optional.of(state));
            if (changed || now - shownAt > MEASURE_NANOS) {
                show(division, state);
                shown = Optional.of(state);
                shownAt = now;
            }
            healthOutdated |= changed;
            showHealth(division, state, now);
            if (division.getStateMachine() instanceof CatalogStateMachine machine) {
                space.poll(state.leading, machine::read);
            }
        } catch (IOException | RuntimeException e) {
            // Expected before the peer has joined, while its log opens, and while a snapshot is
            // installed.
            LOG.debug("{}: cannot sample the metrics now", peer, e);
        }
    }

    private State state(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        RaftLog log = division.getRaftLog();
        return new State(
                leadership.leads(),
                info.getLeaderId() != null,
                info.getCurrentTerm(),
                log.getNextIndex() - 1,
                log.getLastCommittedIndex(),
                info.getLastAppliedIndex(),
                log.getSnapshotIndex());
    }

    private void show(RaftServer.Division division, State state) throws IOException {
        peers.update(Map.of(peer, sample(division, state)));
        if (division.getStateMachine() instanceof CatalogStateMachine machine) {
            machine.changes().showIn(metrics);
            LiveTables tables = machine.tables();

            servers.update(state.leading ? tables.read(ServerSample::of) : Map.of());
            tokens.update(state.leading ? tables.read(TokenSample::of) : Map.of());
            long now = System.currentTimeMillis();
            drills.update(
                    state.leading ? tables.read(view -> DrillSample.of(view, now)) : Map.of());
            backups.update(
                    state.leading ? tables.read(view -> BackupSample.of(view, now)) : Map.of());
        }
    }

    private void showHealth(RaftServer.Division division, State state, long now) {
        if (!state.leading) {
            clusters.update(Map.of());
            problems.update(Map.of());
            healthOutdated = true;
        } else if (division.getStateMachine() instanceof CatalogStateMachine machine
                && (healthOutdated || now - healthShownAt > HEALTH_NANOS)
                && now - healthShownAt >= HEALTH_PAUSE_FACTOR * healthTook) {
            GroupState group = leadership.group(state.applied);
            LiveTables tables = machine.tables();
            clusters.update(Map.of("cluster", tables.read(view -> ClusterSample.of(view, group))));
            problems.update(ProblemSample.of(machine::read));
            healthOutdated = false;
            healthShownAt = now;
            healthTook = Math.min(System.nanoTime() - now, MEASURE_NANOS / HEALTH_PAUSE_FACTOR);
        }
    }

    private GroupSample sample(RaftServer.Division division, State state) throws IOException {
        return new GroupSample(
                state.leading,
                state.leaderKnown,
                state.term,
                division.getRaftConf().getAllPeers().size(),
                state.written,
                state.committed,
                state.applied,
                Math.max(0, state.committed - state.applied),
                state.snapshot,
                bytes(peerDirectory.resolve("tables")),
                bytes(division.getRaftStorage().getStorageDir().getCurrentDir().toPath()));
    }

    private static long bytes(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
