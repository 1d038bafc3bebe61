package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.ReplicationState;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.work.Attempt;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the cycles of one remote's groups when they are due, and looks for new offers. One thread
 * calls it.
 */
final class RemoteSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteSession.class);
    private static final long DISCOVERY_NANOS = Duration.ofSeconds(3).toNanos();
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(45);

    /**
     * The groups that can be inside a step at once. Steps are short, so a first transfer does not
     * block the others.
     */
    private static final int CONCURRENT_STEPS = 32;

    /** The most pieces between two records of a transfer's progress. */
    private static final int PIECES_PER_STEP = 1024;

    private final ClusterAccess cluster;
    private final RemoteRow remote;
    private final HttpRemote link;
    private final NbdVolumes volumes;
    private final Semaphore steps = new Semaphore(CONCURRENT_STEPS, true);

    // Forced promotions must not wait behind transfers whose link hangs.
    private final NbdVolumes revertedVolumes;
    private final Semaphore revertSteps = new Semaphore(CONCURRENT_STEPS, true);

    private final Map<UUID, Cycles> cycles = new HashMap<>();
    private Optional<Attempt<?>> discovery = Optional.empty();
    private long discoveredNanos = System.nanoTime() - DISCOVERY_NANOS;

    RemoteSession(ClusterAccess cluster, RemoteRow remote) {
        this.cluster = cluster;
        this.remote = remote;
        this.link = new HttpRemote(remote, cluster::tls);
        this.volumes = new NbdVolumes(cluster);
        this.revertedVolumes = new NbdVolumes(cluster);
    }

    boolean serves(RemoteRow row) {
        return row.name().equals(remote.name()) && row.settings().equals(remote.settings());
    }

    void poll(RemoteRow current, Answer.Replications all) {
        boolean reachable = !remote.settings().urls().isEmpty();
        if (reachable
                && discovery.filter(Attempt::isRunning).isEmpty()
                && System.nanoTime() - discoveredNanos >= DISCOVERY_NANOS) {
            discoveredNanos = System.nanoTime();
            discover(current);
        }
        List<ReplicationRow> rows =
                all.groups().stream()
                        .map(ReplicationView::row)
                        .filter(row ->
                                row.remote().equals(remote.name())
                                        && (reachable || row.state().reverts()))
                        .toList();
        Set<UUID> ids = rows.stream().map(ReplicationRow::id).collect(Collectors.toSet());
        cycles.forEach((id, group) -> {
            if (!ids.contains(id)) {
                group.abort();
            }
        });
        cycles.keySet().retainAll(ids);
        rows.forEach(row ->
                cycles.computeIfAbsent(row.id(), _ -> new Cycles(row)).poll(row, all.nowMillis()));
    }

    private void discover(RemoteRow current) {
        discovery
                .flatMap(Attempt::failure)
                .ifPresent(e -> {
                    if (e instanceof StorageException) {
                        LOG.debug("remote {}: {}", remote.name(), e.getMessage());
                    } else {
                        LOG.error("cannot read the offers of remote {}", remote.name(), e);
                    }
                });
        Attempt.Work<RemoteRow> work =
                () -> {
                    new ReplicaCreation(cluster, current, link).run();
                    return current;
                };
        discovery = Optional.of(Attempt.start("offers-" + remote.name(), work));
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

    /** The cycles of one group, of which one runs at a time. */
    private final class Cycles {
        private final Backoff retry = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(15));
        private Optional<Attempt<?>> attempt = Optional.empty();

        /** The group when the last cycle began. */
        private ReplicationRow began;

        private long beganMillis;
        private String failure = "";
        private long retryNanos;

        Cycles(ReplicationRow row) {
            began = row;
        }

        void poll(ReplicationRow row, long nowMillis) {
            attempt.filter(last -> !last.isRunning()).ifPresent(this::recordOutcome);
            if (attempt.isPresent()) {
                if (row.state().reverts() && !began.state().reverts()) {
                    abort();
                }
            } else if (isDue(row, nowMillis)) {
                began = row;
                beganMillis = nowMillis;
                attempt = Optional.of(Attempt.start("replication-" + row.name(), () -> run(row)));
            }
        }

        private boolean isDue(ReplicationRow row, long nowMillis) {
            ReplicationState state = row.state();
            if (needsCycleNow(began, row, !failure.isEmpty())) {
                return true;
            }
            if (!failure.isEmpty()) {
                return System.nanoTime() - retryNanos >= 0;
            }
            // A resumed transfer may have brought an old point.
            long since =
                    state.role().offers()
                            ? beganMillis
                            : Math.min(beganMillis, row.status().syncedMillis());
            return Math.abs(nowMillis - since) >= row.settings().every().seconds() * 1000
                    && Math.abs(nowMillis - beganMillis) >= ReplicationSettings.MIN_SECONDS * 1000;
        }

        private GroupWorker.Next run(ReplicationRow row) throws InterruptedException {
            boolean reverts = row.state().reverts();
            try (GroupWorker worker =
                    new GroupWorker(
                            row.name(),
                            remote.runner(),
                            cluster,
                            link,
                            reverts ? revertedVolumes : volumes,
                            PIECES_PER_STEP)) {
                return cycle(worker, reverts ? revertSteps : steps);
            }
        }

        private void recordOutcome(Attempt<?> ended) {
            attempt = Optional.empty();
            Optional<Throwable> thrown = ended.failure();
            if (thrown.isEmpty()) {
                failure = "";
                retry.reset();
            } else if (!(thrown.get() instanceof InterruptedException)) {
                recordFailure(thrown.get());
                retryNanos = ended.endedNanos() + retry.next().toNanos();
            }
        }

        private void recordFailure(Throwable e) {
            String reason =
                    e instanceof StorageException ? String.valueOf(e.getMessage()) : e.toString();
            if (!reason.equals(failure)
                    && !(e instanceof StorageException refusal
                            && refusal.code() == ErrorCode.FENCED)) {
                LOG.warn("replication group {}: {}", began.name(), reason);
            }
            failure = reason;
        }

        void abort() {
            attempt.ifPresent(Attempt::abort);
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
        discovery.ifPresent(Attempt::abort);
        cycles.values().forEach(Cycles::abort);
        link.close();
    }
}
