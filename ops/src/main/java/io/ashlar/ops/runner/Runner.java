package io.ashlar.ops.runner;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.RaftMetadataClient;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.backup.SharedStores;
import io.ashlar.ops.replication.Replicator;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon that runs scheduled backups, restore drills and replication, and serves external
 * sources. One thread sends heartbeats to the metadata group and receives job assignments; each run
 * has a thread of its own. Thread-safe.
 */
public final class Runner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Runner.class);

    private static final Duration HEARTBEAT = Duration.ofSeconds(2);

    /**
     * The heartbeat interval just after the runner has become free. It is short because, if jobs
     * are queued, the leader assigns the next one within a second.
     */
    private static final Duration FAST_HEARTBEAT = Duration.ofMillis(250);

    private static final int FAST_HEARTBEATS = 6;

    /**
     * How long to wait for a cancelled run to end. No heartbeats are sent during the wait, so this
     * must be well below the session timeout.
     */
    private static final Duration CANCEL_LIMIT = Duration.ofSeconds(5);

    /**
     * How long heartbeats must fail before that is logged. Shorter outages are normal during
     * elections and restarts.
     */
    private static final Duration QUIET = Duration.ofSeconds(10);

    private final MetadataClient metadata;
    private final RunnerSessions sessions;
    private final Drills drills;
    private final Sources sources;
    private final Replicator replicator;
    private final Metrics metrics = new Metrics();
    private final Semaphore wake = new Semaphore(0);
    private final CountDownLatch registered = new CountDownLatch(1);
    private final Thread heartbeats =
            Thread.ofPlatform().daemon().name("runner").unstarted(this::loop);
    private volatile boolean closed;

    private Runner(String name, List<HostPort> group, Optional<TlsFiles> tls) {
        RaftMetadataClient client =
                new RaftMetadataClient(group, RaftMetadataClient.DEFAULT_LIMIT, tls)
                        .abridgingViews();
        client.countIn(metrics);
        this.metadata = client;
        RunnerClock clock = RunnerClock.SYSTEM;
        // A runner does not know whether schedules wait, and a failed run is retried anyway.
        SharedStores stores = new SharedStores(this::isStuck);
        BackupJob.Context context =
                new BackupJob.Context(
                        client,
                        tls,
                        (cluster, job) ->
                                stores.use(() ->
                                        new StoreDestination(
                                                ClusterAccess.over(client, () -> tls),
                                                cluster,
                                                job,
                                                DrillHolds.of(
                                                        cluster, new RunCalls(client, clock)))),
                        new TableExports(clock),
                        clock);
        // The ids of both sessions are below 2^53, so that JSON parsers that use doubles read them
        // exactly from a table export.
        long id = new SecureRandom().nextLong(1, 1L << 52);
        this.sessions =
                new RunnerSessions(
                        new RunnerSession(id, name, context, CANCEL_LIMIT, metrics, wake::release));
        this.replicator = new Replicator(id, client, tls);
        this.drills = new Drills(id, context, stores);
        this.sources = new Sources(id, client, tls);
        metrics.show(
                "runner", name, RunnerReading.class, () -> sessions.reading(stores.unresponsive()));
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
        runner.heartbeats.start();
        runner.drills.start();
        runner.sources.start();
        runner.replicator.start();
        return runner;
    }

    /** Waits for the first registration, however long the group takes. */
    public void awaitRegistered() throws InterruptedException {
        registered.await();
    }

    /** Exports the metrics through JMX. */
    public void exportMetrics() {
        metrics.export();
    }

    private boolean isStuck() {
        return sessions.isStuck();
    }

    private void loop() {
        Backoff backoff = new Backoff(FAST_HEARTBEAT, HEARTBEAT.multipliedBy(2));
        long answeredAt = System.nanoTime();
        String logged = "";
        int fast = 0;
        while (!closed) {
            Duration pause;
            try {
                fast = sessions.step() ? FAST_HEARTBEATS : Math.max(0, fast - 1);
                if (fast == FAST_HEARTBEATS) {
                    drills.wake();
                }
                if (sessions.registered()) {
                    registered.countDown();
                }
                if (!logged.isEmpty()) {
                    LOG.info("the metadata group accepts this runner again");
                }
                logged = "";
                answeredAt = System.nanoTime();
                backoff.reset();
                pause = fast > 0 ? FAST_HEARTBEAT : HEARTBEAT;
            } catch (RuntimeException | OutOfMemoryError e) { // must not end the heartbeat thread
                String failure = describe(e);
                if (!closed
                        && !failure.equals(logged)
                        && System.nanoTime() - answeredAt > QUIET.toNanos()) {
                    LOG.warn("the runner is waiting: {}", failure);
                    logged = failure;
                }
                pause = backoff.next();
            }
            await(pause);
        }
    }

    private static String describe(Throwable failure) {
        if (failure instanceof StorageException e) {
            return e.code() == ErrorCode.WRONG_VERSION
                    ? "it needs metadata peers of this version: " + e.getMessage()
                    : String.valueOf(e.getMessage());
        }
        return failure.toString();
    }

    private void await(Duration pause) {
        try {
            boolean _ = wake.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // only close() interrupts
        }
    }

    /** Cancels the current run and ends the session. */
    @Override
    public void close() {
        closed = true;
        heartbeats.interrupt();
        replicator.close();
        try (metrics;
                metadata) {
            heartbeats.join();
            drills.close(CANCEL_LIMIT);
            sources.close(CANCEL_LIMIT);
            sessions.end();
        } catch (StorageException e) {
            LOG.warn("the runner's session is left to expire: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
