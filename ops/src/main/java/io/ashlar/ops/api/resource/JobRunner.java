package io.ashlar.ops.api.resource;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.backup.SharedStores;
import io.ashlar.ops.work.Attempt;
import io.ashlar.ops.work.Outcome;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the jobs that this instance has accepted, each on a virtual thread. Their state is in the
 * mapping tables, so any instance can show them, and can start one again if this instance dies.
 */
public final class JobRunner implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

    private static final int MAX_JOBS = 64;
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(3);

    /** A job that ends sooner needs no renewal. */
    private static final Duration FIRST_RENEWAL = Duration.ofMillis(500);

    private static final Duration CLEANUP_TIME = Duration.ofSeconds(2);

    private final MetadataClient group;
    private final PathRedaction redaction;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore slots = new Semaphore(MAX_JOBS);

    private final CopySlots copies = CopySlots.forStores(System::nanoTime);
    private final CopySlots reverts = CopySlots.forReverts(System::nanoTime);
    private final SharedStores stores = new SharedStores(copies::isStuck);

    /** The caller closes the client, after this runner. */
    public JobRunner(MetadataClient group, ApiSettings settings) {
        this.group = group;
        this.redaction = new PathRedaction(settings);
    }

    /** The number of jobs that run here, or wait for their turn. */
    public int running() {
        return MAX_JOBS - slots.availablePermits();
    }

    /**
     * Starts a job that copies data. It waits for its turn in {@link CopySlots}.
     *
     * @param store returns the location of the job's backup store; empty if it uses none
     */
    Job startCopy(
            Call call,
            String volume,
            Function<RunningJob, String> store,
            Function<RunningJob, JobResult> work) {
        String tenant =
                call.token().prefix().isEmpty()
                        ? "token " + call.token().name()
                        : call.token().prefix();
        return start(
                call,
                volume,
                job -> {
                    String location = store.apply(job);
                    job.setQueued(true);
                    return (location.isEmpty() ? reverts : copies)
                            .run(
                                    tenant,
                                    location,
                                    job::checkNotCancelled,
                                    () -> {
                                        job.setQueued(false);
                                        job.renew(); // checks that the name still means the
                                        // same volume
                                        job.confirmNotCancelled();
                                        return stores.use(() -> work.apply(job));
                                    });
                });
    }

    /**
     * Starts a job, unless the request is a repetition and its job is running or has succeeded.
     *
     * @param volume the volume that the job changes; empty if there is none
     */
    Job start(Call call, String volume, Function<RunningJob, JobResult> work) {
        if (!slots.tryAcquire()) {
            throw HttpRefusal.tooMany(
                    "this API instance runs its maximum of " + MAX_JOBS + " jobs");
        }
        boolean started = false;
        try {
            RequestKey key = call.key().orElseGet(() -> new RequestKey(UUID.randomUUID(), 0));
            Command command =
                    new Command.StartOperation(
                            key.id(),
                            key.fingerprint(),
                            call.operationId(),
                            volume,
                            UUID.randomUUID(),
                            Set.of(BackupRoutes.RESTORE, SourceRoutes.IMPORT)
                                    .contains(call.operationId()));
            long requestedAt = System.nanoTime();
            Answer.Operations answer = call.cluster().submit(command, Answer.Operations.class);
            OperationRow row = answer.operations().getFirst();
            if (answer.started()) {
                RunningJob job =
                        new RunningJob(
                                group,
                                call.clusterWithoutKey(),
                                row,
                                redaction,
                                System::nanoTime,
                                requestedAt);
                threads.execute(() -> supervise(job, work));
                started = true;
            }
            return Job.of(row, answer.nowMillis());
        } finally {
            if (!started) {
                slots.release();
            }
        }
    }

    /**
     * Refuses the request for a new job at once, if {@code lookup} throws. A repeated request still
     * gets its job, whose objects may be gone by now.
     */
    static void requireForNewJob(Call call, Runnable lookup) {
        if (call.key().isEmpty()
                || call.cluster()
                        .ask(
                                new Query.ListOperations(call.key().map(RequestKey::id)),
                                Answer.Operations.class)
                        .operations()
                        .isEmpty()) {
            lookup.run();
        }
    }

    /** Runs the work on another thread, and renews the job until that has ended. */
    private void supervise(RunningJob job, Function<RunningJob, JobResult> work) {
        try {
            Outcome<JobResult> outcome =
                    Attempt.start("job-" + job.id(), () -> work.apply(job))
                            .supervise(job, FIRST_RENEWAL, RENEWAL_INTERVAL)
                            .orElseGet(() -> new Outcome.Failed<>(RunningJob.cancellation()));
            switch (outcome) {
                case Outcome.Returned<JobResult>(JobResult result) -> job.succeed(result);
                case Outcome.Failed<JobResult>(Throwable cause) -> job.fail(failure(job, cause));
            }
        } catch (StorageException e) {
            LOG.warn("job {} has ended without recording its result: {}", job.id(), e.getMessage());
        } catch (InterruptedException _) {
            LOG.info("job {} is interrupted, because this instance stops", job.id());
        } finally {
            slots.release();
        }
    }

    private static StorageException failure(RunningJob job, Throwable cause) {
        if (cause instanceof StorageException known) {
            return known;
        }
        LOG.error("job {} failed with an internal error", job.id(), cause);
        return new StorageException(
                ErrorCode.IO, "internal error: see the log of the API instance", cause);
    }

    /** Gives running jobs two seconds to finish or clean up, and then interrupts them. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            boolean _ = threads.awaitTermination(CLEANUP_TIME.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.shutdownNow();
    }
}
