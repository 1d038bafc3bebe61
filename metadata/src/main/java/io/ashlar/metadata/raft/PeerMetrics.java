package io.ashlar.metadata.raft;

import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Instances;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.time.Grid;
import io.ashlar.metadata.store.LiveTables;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows how a metadata peer is, and while it leads, how the cluster is. Read every two seconds on a
 * thread of its own: a scraper waits for no lock of the tables.
 */
final class PeerMetrics implements Export {

    private static final Logger LOG = LoggerFactory.getLogger(PeerMetrics.class);
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Files change without the log, too: RocksDB compacts. */
    private static final long MEASURE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Of the peer's files, when so many entries were written and applied. */
    private record Sizes(long entries, long at, long tables, long log) {}

    private final Metrics metrics;
    private final PeerConfig config;
    private final RaftServer server;
    private final BooleanSupplier leads;
    private final Instances<GroupReading> peers;
    private final Instances<ClusterReading> clusters;
    private final Instances<ServerReading> servers;
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable Sizes sizes;

    PeerMetrics(Metrics metrics, PeerConfig config, RaftServer server, BooleanSupplier leads) {
        this.metrics = metrics;
        this.config = config;
        this.server = server;
        this.leads = leads;
        this.peers = new Instances<>(metrics, "metadata", GroupReading.class);
        this.clusters = new Instances<>(metrics, "cluster", ClusterReading.class);
        this.servers = new Instances<>(metrics, "server", ServerReading.class);
        Thread.ofPlatform().daemon().name(config.id() + "-metrics").start(this::run);
    }

    private void run() {
        try {
            do {
                look();
            } while (!closed.await(Grid.pauseNanos(EVERY_NANOS), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() {
        try {
            RaftServer.Division division = server.getDivision(Group.ID);
            boolean leading = leads.getAsBoolean();
            peers.update(Map.of(config.id(), reading(division, leading)));
            if (division.getStateMachine() instanceof CatalogStateMachine machine) {
                machine.changes().showIn(metrics);
                LiveTables tables = machine.tables();
                clusters.update(
                        leading ? Map.of("cluster", tables.read(ClusterReading::of)) : Map.of());
                servers.update(leading ? tables.read(ServerReading::of) : Map.of());
            }
        } catch (IOException | RuntimeException e) {
            // Before it is a member, while its log is opened, and while a snapshot replaces the
            // tables.
            LOG.debug("{}: nothing to show now", config.id(), e);
        }
    }

    private GroupReading reading(RaftServer.Division division, boolean leading) throws IOException {
        DivisionInfo info = division.getInfo();
        RaftLog log = division.getRaftLog();
        long applied = info.getLastAppliedIndex();
        long committed = log.getLastCommittedIndex();
        Sizes files = sizes(division, log.getNextIndex() + applied + log.getSnapshotIndex());
        return new GroupReading(
                leading,
                info.getLeaderId() != null,
                info.getCurrentTerm(),
                division.getRaftConf().getAllPeers().size(),
                log.getNextIndex() - 1,
                committed,
                applied,
                Math.max(0, committed - applied),
                log.getSnapshotIndex(),
                files.tables(),
                files.log());
    }

    private Sizes sizes(RaftServer.Division division, long entries) throws IOException {
        long now = System.nanoTime();
        if (sizes == null || sizes.entries() != entries || now - sizes.at() > MEASURE_NANOS) {
            sizes =
                    new Sizes(
                            entries,
                            now,
                            bytes(config.directory().resolve("tables")),
                            bytes(
                                    division.getRaftStorage()
                                            .getStorageDir()
                                            .getCurrentDir()
                                            .toPath()));
        }
        return sizes;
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
