package io.ashlar.ops.api.job;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.ops.api.http.Problem;
import io.ashlar.ops.api.route.Bodies;
import io.ashlar.ops.api.route.TokenClient;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.volume.RewriteRequest;
import io.ashlar.ops.work.Outcome;
import io.ashlar.ops.work.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt at a job. It must renew the job's row to keep working: once it counts as interrupted,
 * the metadata group refuses it for good. Thread-safe.
 */
public final class RunningJob extends Task<OperationRow, JobResult>
        implements Progress, TokenClient.Attempt {

    private static final Logger LOG = LoggerFactory.getLogger(RunningJob.class);

    /** How long a renewal proves that this attempt is the current one. */
    private static final Duration TRUSTED = OperationRow.TIMEOUT.dividedBy(3);

    /** An attempt that cannot renew for this long must stop, before it is shown as interrupted. */
    private static final Duration OVERDUE = OperationRow.TIMEOUT.dividedBy(2);

    /** These limits keep a result within the size that the mapping tables accept. */
    private static final int MAX_WARNINGS = 5;

    private static final int MAX_WARNING_LENGTH = 400;
    private static final int MAX_ERROR_LENGTH = 4000;

    private final MetadataClient group;

    private final OperationAttempt attempt;
    private final TokenClient cluster;
    private final LongSupplier clock;
    private volatile PathRedaction redaction;
    private final Function<RunningJob, JobResult> work;
    private final Set<String> warnings = new CopyOnWriteArraySet<>();
    private volatile boolean queued;
    private volatile String waitsFor = "";
    private volatile long confirmedAtNanos;

    /** A job that copies no data has nothing to clean up, so any query may end it. */
    private volatile boolean waitsOnly = true;

    /**
     * Represents the attempt that the metadata group has just started.
     *
     * @param requestedAtNanos the value of {@code clock} before that was requested
     */
    RunningJob(
            MetadataClient group,
            TokenClient caller,
            OperationRow row,
            PathRedaction redaction,
            LongSupplier clock,
            long requestedAtNanos,
            Function<RunningJob, JobResult> work) {
        OperationAttempt attempt = new OperationAttempt(row.id(), row.attempt());
        super("job", attempt, attempt, row);
        this.work = work;
        this.group = group;

        this.attempt = attempt;
        this.cluster = caller.forAttempt(this);
        this.redaction = redaction;
        this.clock = clock;
        this.confirmedAtNanos = requestedAtNanos;
    }

    public UUID id() {
        return arguments().id();
    }

    /** The start of the job's first attempt. */
    public Instant createdAt() {
        return Instant.ofEpochMilli(arguments().createdAtMillis());
    }

    /** The request of the rewrite that this job makes, which is the same in all attempts. */
    public RewriteRequest rewriteRequest() {
        return RewriteRequest.ofJob(id(), createdAt());
    }

    /** The number of this attempt, from 1. An earlier one may have done all or part of the work. */
    public long attempt() {
        return arguments().attempt();
    }

    /**
     * The metadata client for the work. Its queries are fenced as well as its commands. A data copy
     * queries after each connect, so an attempt that was suspended cannot reconnect and write.
     */
    public TokenClient cluster() {
        return cluster;
    }

    @Override
    protected JobResult run() {
        return work.apply(this);
    }

    @Override
    protected void renew(OperationRow started) {
        renew();
        pollCancellation();
    }

    @Override
    protected boolean isOverdue() {
        return clock.getAsLong() - confirmedAtNanos > OVERDUE.toNanos();
    }

    @Override
    public OperationAttempt number() {
        return attempt;
    }

    @Override
    public void confirmNotCancelled() {
        pollCancellation();
        checkNotCancelled();
    }

    /** The interrupt that has stopped a cancelled copy must not also stop its clean-up. */
    @Override
    public void beforeCommand() {
        if (isCancelled()) {
            boolean _ = Thread.interrupted();
        }
    }

    @Override
    public void beforeQuery() {
        beforeCommand();
        if (waitsOnly) {
            checkNotCancelled();
        }
        if (clock.getAsLong() - confirmedAtNanos > TRUSTED.toNanos()) {
            renew();
        }
    }

    /**
     * Reports that the attempt still runs.
     *
     * @throws StorageException {@code FENCED} if it counts as interrupted; {@code CONFLICT} if
     *     another volume has taken its volume's name
     */
    void renew() {
        long sentAt = clock.getAsLong();
        update(
                OperationRow.State.RUNNING,
                progress(),
                queued ? OperationRow.QUEUED : waitsFor,
                Optional.empty());
        confirmedAtNanos = sentAt;
    }

    /** Sets whether a job that copies data waits for its turn. The next renewal reports that. */
    void setQueued(boolean waiting) {
        queued = waiting;
        waitsOnly = false;
    }

    /** Shows the location of the job's store by its name in all later messages. */
    void useStore(String location) {
        arguments()
                .details()
                .map(details -> details.subject().get("store"))
                .ifPresent(name -> redaction = redaction.naming(location, name));
    }

    /** Reads whether a user has cancelled the job. */
    void pollCancellation() {
        if (group
                .ask(new Query.ListOperations(Optional.of(id())), Answer.Operations.class)
                .operations()
                .stream()
                .anyMatch(OperationRow::cancelling)) {
            cancelAfterStep();
        }
    }

    public void warn(String warning) {
        if (warnings.size() < MAX_WARNINGS) {
            warnings.add(shown(warning, MAX_WARNING_LENGTH));
        }
    }

    @Override
    public void waits(String reason) {
        waitsFor = shown(reason, MAX_WARNING_LENGTH);
    }

    @Override
    public void show(double done, long bytes) {
        waitsFor = "";
        advance(done);
        if (done < 1) {
            checkNotCancelled();
        }
    }

    @Override
    public void end() {}

    @Override
    protected void report(Outcome<JobResult> result) {
        switch (result) {
            case Outcome.Returned<JobResult>(JobResult value) -> succeed(value);
            case Outcome.Failed<JobResult>(StorageException cause) -> fail(cause);
            case Outcome.Failed<JobResult>(Throwable cause) -> {
                LOG.error("{} failed with an internal error", this, cause);
                fail(
                        new StorageException(
                                ErrorCode.IO,
                                "internal error: see the log of the API instance",
                                cause));
            }
        }
    }

    @Override
    public String toString() {
        return "job " + id();
    }

    void succeed(JobResult result) {
        String text = Bodies.write(result.withWarnings(List.copyOf(warnings)));
        Answers.retryWhileUnavailable(
                () -> update(OperationRow.State.SUCCEEDED, 1, text, Optional.empty()));
    }

    void fail(StorageException cause) {
        String message =
                isCancelled() && waitsOnly
                        ? "only the wait has ended, and work that has begun continues in the cluster"
                        : String.valueOf(cause.getMessage());
        String text =
                shown(
                        isCancelled() ? OperationRow.cancelledResult(message) : message,
                        MAX_ERROR_LENGTH);
        Answers.retryWhileUnavailable(() ->
                update(
                        OperationRow.State.FAILED,
                        progress(),
                        text,
                        Optional.of(Problem.codeOf(cause))));
    }

    private Answer.Done update(
            OperationRow.State state, double done, String text, Optional<ErrorCode> error) {
        return group.submit(
                new Command.UpdateOperation(attempt, state, done, text, error), Answer.Done.class);
    }

    private String shown(String message, int length) {
        String text = redaction.applyAndLog(toString(), message);
        return text.length() <= length ? text : text.substring(0, length) + "...";
    }
}
