package io.ashlar.ops.replication;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.work.PeriodicTask;
import io.ashlar.ops.work.Task;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tasks of one remote, and the connections that they share: the search for new offers, and the
 * cycles of each group. A change of the remote's settings replaces all of them.
 */
final class RemoteTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteTasks.class);
    private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(3);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(45);

    /**
     * The groups that can be inside a step at once. Steps are short, so a first transfer does not
     * block the others.
     */
    private static final int CONCURRENT_STEPS = 32;

    /** The most pieces between two records of a transfer's progress. */
    private static final int PIECES_PER_STEP = 1024;

    /** A group at this time of the leader. */
    record Polled(ReplicationRow group, long nowMillis) {}

    private final ClusterAccess cluster;
    private final RemoteRow remote;
    private final HttpRemote link;
    private final NbdVolumes volumes;
    private final Semaphore steps = new Semaphore(CONCURRENT_STEPS, true);

    // Forced promotions must not wait behind transfers whose link hangs.
    private final NbdVolumes revertedVolumes;
    private final Semaphore revertSteps = new Semaphore(CONCURRENT_STEPS, true);

    private final PeriodicTask discovery;
    private volatile RemoteRow current;

    /** Begins the search for offers. */
    RemoteTasks(ClusterAccess cluster, RemoteRow remote) {
        this.cluster = cluster;
        this.remote = remote;
        this.link = new HttpRemote(remote, cluster::tls);
        this.volumes = new NbdVolumes(cluster);
        this.revertedVolumes = new NbdVolumes(cluster);
        this.current = remote;
        this.discovery =
                PeriodicTask.every(
                        "read the offers of remote " + remote.name(),
                        DISCOVERY_INTERVAL,
                        this::discover);
        if (isReachable()) {
            discovery.start();
        }
    }

    private boolean isReachable() {
        return !remote.settings().urls().isEmpty();
    }

    boolean serves(RemoteRow row) {
        return row.name().equals(remote.name()) && row.settings().equals(remote.settings());
    }

    List<Cycle> cycles(RemoteRow latest, Answer.Replications all) {
        current = latest;
        return all.groups().stream()
                .map(ReplicationView::row)
                .filter(row ->
                        row.remote().equals(remote.name())
                                && (isReachable() || row.state().reverts()))
                .map(row -> new Cycle(row, all.nowMillis()))
                .toList();
    }

    private void discover() {
        try {
            new ReplicaCreation(cluster, current, link).run();
        } catch (StorageException e) {
            LOG.debug("remote {}: {}", remote.name(), e.getMessage());
        }
    }

    /**
     * Whether a group must not wait for its period. Roles can change and change back between two
     * polls, so an unfinished promotion or rejoin is recognized by the state alone.
     *
     * @param began the group when its last cycle began
     * @param failed whether that cycle failed, which the row shows only if the failure could be
     *     stored
     */
    static boolean needsCycleNow(ReplicationRow began, ReplicationRow row, boolean failed) {
        ReplicationState state = row.state();
        boolean changingRole =
                state.role() == GroupRole.PROMOTING
                        || (state.role() == GroupRole.REPLICA
                                && state.content() == ReplicationState.Content.OWN);
        return state.role() != began.state().role()
                || !row.settings().equals(began.settings())
                || !row.status().peerRole().equals(began.status().peerRole())
                || (changingRole && !failed && row.status().failure().isEmpty());
    }

    /** One cycle of a group. */
    final class Cycle extends Task<Polled, GroupWorker.Next> {
        private final ReplicationRow began;

        Cycle(ReplicationRow row, long nowMillis) {
            super("replication group", row.id(), RemoteTasks.this, new Polled(row, nowMillis));
            began = row;
        }

        @Override
        protected GroupWorker.Next run() throws InterruptedException {
            boolean reverts = began.state().reverts();
            try (GroupWorker worker =
                    new GroupWorker(
                            began.name(),
                            remote.runner(),
                            cluster,
                            link,
                            reverts ? revertedVolumes : volumes,
                            PIECES_PER_STEP)) {
                return cycle(worker, reverts ? revertSteps : steps);
            }
        }

        /** A forced promotion does not wait for a transfer. */
        @Override
        protected void renew(Polled latest) {
            if (latest.group().state().reverts() && !began.state().reverts()) {
                interrupt();
            }
        }

        @Override
        protected boolean isDueAgain(Polled latest) {
            ReplicationRow row = latest.group();
            boolean failed =
                    failure().filter(e -> !(e instanceof InterruptedException)).isPresent();
            return needsCycleNow(began, row, failed)
                    || (!failed && periodHasPassed(row, latest.nowMillis()));
        }

        private boolean periodHasPassed(ReplicationRow row, long nowMillis) {
            long beganMillis = arguments().nowMillis();
            // A resumed transfer may have brought an old point.
            long since =
                    row.state().role().offers()
                            ? beganMillis
                            : Math.min(beganMillis, row.status().syncedMillis());
            return Math.abs(nowMillis - since) >= row.settings().every().seconds() * 1000
                    && Math.abs(nowMillis - beganMillis) >= ReplicationSettings.MIN_SECONDS * 1000;
        }

        @Override
        public String toString() {
            return "replication group " + began.name();
        }
    }

    private static GroupWorker.Next cycle(GroupWorker worker, Semaphore permits)
            throws InterruptedException {
        Backoff pause = new Backoff(Duration.ofMillis(100), Duration.ofMillis(500));
        long progressNanos = System.nanoTime();
        while (true) {
            GroupWorker.Next next;
            permits.acquire();
            try {
                next = worker.step();
            } finally {
                permits.release();
            }
            if (next == GroupWorker.Next.AFTER_PERIOD) {
                return next;
            }
            if (next == GroupWorker.Next.NOW) {
                pause.reset();
                progressNanos = System.nanoTime();
            } else if (System.nanoTime() - progressNanos < SNAPSHOT_TIMEOUT.toNanos()) {
                Thread.sleep(pause.next());
            } else {
                worker.stalled(
                        "the snapshots of a point are not being taken: run 'ashlar explain' on both clusters");
                return next;
            }
        }
    }

    @Override
    public void close() {
        discovery.close();
        link.close();
    }
}
