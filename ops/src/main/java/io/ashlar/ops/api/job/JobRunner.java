package io.ashlar.ops.api.job;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.ops.api.http.HttpRefusal;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.backup.store.SharedStores;
import io.ashlar.ops.work.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Runs the jobs that this instance has accepted, each on a virtual thread. Their state is in the
 * mapping tables, so any instance can show them, and can start one again if this instance dies.
 */
public final class JobRunner implements AutoCloseable {

    /** An operation whose job creates its volume. */
    public static final String IMPORT = "importVolume";

    private static final int MAX_JOBS = 64;
    private static final Duration CLEANUP_TIME = Duration.ofSeconds(2);

    private final MetadataClient group;
    private final PathRedaction redaction;
    private final Worker<RunningJob> worker = new Worker<>(Worker.VIRTUAL, MAX_JOBS, Duration.ZERO);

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
        return worker.tasks().size();
    }

    /**
     * Starts a job that copies data. It waits for its turn in {@link CopySlots}.
     *
     * @param store returns the location of the job's backup store; empty if it uses none
     */
    public Job startCopy(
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
                call.path(),
                /* waitsOnly= */ false,
                job -> {
                    String location = store.apply(job);
                    job.useStore(location);
                    job.setQueued(true);
                    return (location.isEmpty() ? reverts : copies)
                            .run(
                                    tenant,
                                    location,
                                    job::checkNotCancelled,
                                    () -> {
                                        job.setQueued(false);
                                        job.renew(); // checks that the name means the same volume
                                        job.confirmNotCancelled();
                                        return stores.use(() -> work.apply(job));
                                    });
                });
    }

    /**
     * Starts a job that requests work of the cluster and waits for it, unless the request is a
     * repetition and its job is running or has succeeded.
     *
     * @param volume the volume that the job changes; empty if there is none
     */
    public Job start(Call call, String volume, Function<RunningJob, JobResult> work) {
        return start(call, volume, Map.of(), work);
    }

    /** Starts such a job, whose subject has more than the names in the request's path. */
    public Job start(
            Call call,
            String volume,
            Map<String, String> more,
            Function<RunningJob, JobResult> work) {
        Map<String, String> subject = new HashMap<>(call.path());
        subject.putAll(more);
        return start(call, volume, subject, /* waitsOnly= */ true, work);
    }

    private Job start(
            Call call,
            String volume,
            Map<String, String> subject,
            boolean waitsOnly,
            Function<RunningJob, JobResult> work) {
        RequestKey key = call.key().orElseGet(() -> new RequestKey(UUID.randomUUID(), 0));
        Command command =
                new Command.StartOperation(
                        key.id(),
                        key.fingerprint(),
                        call.operationId(),
                        volume,
                        UUID.randomUUID(),
                        Set.of(OperationRow.RESTORE, IMPORT).contains(call.operationId()),
                        Optional.of(new OperationRow.Details("", subject, waitsOnly)));
        long requestedAt = System.nanoTime();
        Function<OperationRow, RunningJob> job =
                row ->
                        new RunningJob(
                                group,
                                call.clusterWithoutKey(),
                                row,
                                redaction,
                                System::nanoTime,
                                requestedAt,
                                work);
        return worker.submit(
                        () -> call.cluster().submit(command, Answer.Operations.class),
                        answer ->
                                answer.operations().stream()
                                        .findFirst()
                                        .filter(_ -> answer.started())
                                        .map(job))
                .map(answer -> Job.of(answer.operations().getFirst(), answer.nowMillis()))
                .orElseThrow(() ->
                        HttpRefusal.tooMany(
                                "this API instance runs its maximum of " + MAX_JOBS + " jobs"));
    }

    /**
     * Refuses the request for a new job at once, if {@code lookup} throws. A repeated request still
     * gets its job, whose objects may be gone by now.
     */
    public static void requireForNewJob(Call call, Runnable lookup) {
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

    /** Gives running jobs two seconds to finish or clean up, and then interrupts them. */
    @Override
    public void close() {
        worker.close(CLEANUP_TIME);
    }
}
