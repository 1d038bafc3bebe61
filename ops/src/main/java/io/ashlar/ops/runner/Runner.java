package io.ashlar.ops.runner;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.backup.store.SharedStores;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.replication.Replicator;
import io.ashlar.ops.work.Poller;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon that runs scheduled backups, restore drills, verifications and replication, and serves
 * external sources. Each kind of task has a thread that polls, and each task has a thread of its
 * own. Thread-safe.
 */
public final class Runner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Runner.class);

    /**
     * How long a cancelled task may delay the next backup, or the shutdown. No heartbeats are sent
     * during a shutdown, so this must be well below the session timeout.
     */
    private static final Duration CLEANUP_TIME = Duration.ofSeconds(5);

    private final MetadataClient metadata;
    private final BackupRuns backups;
    private final ClusterRecorder recorder;

    /** The backups come last, because the end of their sessions frees the claims of all kinds. */
    private final List<Poller<?, ?>> pollers;

    private final Metrics metrics = new Metrics();

    private Runner(String name, List<HostPort> group, Optional<TlsFiles> tls) {
        RaftMetadataClient client =
                new RaftMetadataClient(group, RaftMetadataClient.DEFAULT_LIMIT, tls)
                        .abridgingViews()
                        .limitedTo(ProcessRole.RUNNER);
        client.countIn(metrics);
        this.metadata = client;
        RunnerClock clock = RunnerClock.SYSTEM;
        ClusterAccess access = ClusterAccess.over(client, () -> tls);
        RunCalls calls = new RunCalls(client, clock, () -> false);
        // A runner does not know whether schedules wait, and a failed run is retried anyway.
        SharedStores stores = new SharedStores(this::isStuck);
        ClusterRecorder recorder = new ClusterRecorder(access, clock::nanos);
        this.recorder = recorder;
        BackupJob.Context context =
                new BackupJob.Context(
                        client,
                        tls,
                        (cluster, job) ->
                                stores.use(() ->
                                        new StoreDestination(
                                                access,
                                                cluster,
                                                job,
                                                DrillHolds.of(cluster, calls),
                                                recorder)),
                        new TableExports(clock),
                        clock);
        // The ids of both sessions are below 2^53, so that JSON parsers that use doubles read them
        // exactly from a table export.
        long id = new SecureRandom().nextLong(1, 1L << 52);
        Poller<?, ?> drills =
                new Poller<>(
                        "run restore drills",
                        client,
                        new Drills<>(
                                id,
                                client,
                                (drill, job) -> new DrillJob(drill, job, context, stores)));
        this.backups = new BackupRuns(id, name, context, CLEANUP_TIME, metrics, drills::wake);
        this.pollers =
                List.of(
                        drills,
                        new Poller<>("serve external sources", client, new Sources(id, access)),
                        new Poller<>(
                                "verify backups",
                                client,
                                new Verifications(id, VerificationTask.Context.of(access))),
                        new Poller<>("replicate", client, new Replicator(id, access)),
                        new Poller<>("run scheduled backups", client, backups));
        metrics.show(
                "runner", name, RunnerReading.class, () -> backups.reading(stores.unresponsive()));
    }

    /**
     * Starts a runner, which registers as soon as the metadata group accepts it.
     *
     * @param name the name under which operators see the runner
     * @throws StorageException {@code INVALID} if the name is not valid
     */
    public static Runner start(String name, List<HostPort> group, Optional<TlsFiles> tls) {
        if (!ObjectNames.isValid(name)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'%s' is not a valid name for a runner: give --name %s"
                            .formatted(name, ObjectNames.FORM));
        }
        Runner runner = new Runner(name, group, tls);
        runner.pollers.forEach(Poller::start);
        runner.recorder.start();
        return runner;
    }

    /** Waits for the first registration, however long the group takes. */
    public void awaitRegistered() throws InterruptedException {
        backups.awaitRegistered();
    }

    /** Exports the metrics through JMX. */
    public void exportMetrics() {
        metrics.export();
    }

    private boolean isStuck() {
        return backups.isStuck();
    }

    /** Cancels all tasks and ends the session. */
    @Override
    public void close() {
        try (metrics;
                metadata;
                recorder) {
            Poller.closeAll(pollers, CLEANUP_TIME);
        } catch (StorageException e) {
            LOG.warn("the runner's session is left to expire: {}", e.getMessage());
        }
    }
}
