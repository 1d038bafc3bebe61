package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.SourceStatus.State;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.work.Attempt;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine with which a runner claims external sources, runs a job for each, and reports
 * their progress. A job continues while the metadata group is unavailable. Two runners that serve
 * one source do no harm, because its content never changes. One thread calls it.
 */
final class SourceSession {
    private static final Logger LOG = LoggerFactory.getLogger(SourceSession.class);

    /** Progress alone is reported no more often. */
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(3);

    /** How long another runner may fail before this one tries. */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(30);

    /** The same for a new source, whose first runner may simply lack a path or a key. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(2);

    /** A source is new until its row has changed this often, or data has been copied. */
    private static final int NEW_VERSIONS = 16;

    /** The work for one claimed source. */
    interface Job extends Attempt.Work<Boolean> {
        /** Takes the source's current state, and returns what to report. */
        SourceProgress update(SourceStatus now);
    }

    private static final class Running {
        final SourceRow.Claim claim;
        final boolean cleanup;
        final Job job;
        final Attempt<Boolean> attempt;
        long reportedAt;

        Running(SourceStatus status, Job job, long now) {
            this.claim = status.row().claim().orElseThrow();
            this.cleanup = status.state() == State.ENDED;
            this.job = job;
            this.attempt =
                    Attempt.startOnPlatformThread("source-" + status.row().volume(), job, () -> {});
            this.reportedAt = now;
        }
    }

    private final long runner;
    private final MetadataClient metadata;
    private final Function<SourceStatus, Job> jobs;
    private final LongSupplier clock;
    private final Runnable wake;
    private final Map<VolumeId, Running> running = new HashMap<>();

    /** When this runner first saw each claim of another runner fail. */
    private final Map<SourceRow.Claim, Long> failingSince = new HashMap<>();

    /** {@code wake} is invoked on any thread, and requests the next step immediately. */
    SourceSession(
            long runner,
            MetadataClient metadata,
            Function<SourceStatus, Job> jobs,
            LongSupplier clock,
            Runnable wake) {
        this.runner = runner;
        this.metadata = metadata;
        this.jobs = jobs;
        this.clock = clock;
        this.wake = wake;
    }

    /**
     * Asks the leader for the sources, and acts on each.
     *
     * @return whether there are any
     * @throws StorageException if a request failed
     */
    boolean step() {
        List<SourceStatus> sources =
                metadata.ask(new Query.ListSources(Optional.empty()), Answer.Sources.class)
                        .sources();
        Map<VolumeId, SourceStatus> byVolume = new HashMap<>();
        sources.forEach(source -> byVolume.put(source.row().volume(), source));
        running.entrySet()
                .removeIf(entry ->
                        hasEnded(
                                entry.getValue(),
                                Optional.ofNullable(byVolume.get(entry.getKey()))));
        failingSince
                .keySet()
                .retainAll(
                        sources.stream()
                                .filter(SourceSession::fails)
                                .flatMap(source -> source.row().claim().stream())
                                .collect(Collectors.toSet()));
        sources.forEach(this::advance);
        return !sources.isEmpty();
    }

    /**
     * Cancels a job that is no longer wanted. Its successor starts only after it has closed the
     * source.
     */
    private boolean hasEnded(Running job, Optional<SourceStatus> source) {
        if (source.filter(now -> isFor(job, now)).isEmpty()) {
            var _ = job.attempt.cancel();
        } else if (!job.attempt.isCancelled()) {
            job.attempt
                    .failure()
                    .ifPresent(cause ->
                            LOG.warn(
                                    "the job for a source has failed, and is started again",
                                    cause));
        }
        return !job.attempt.isRunning();
    }

    private static boolean isFor(Running job, SourceStatus source) {
        return source.row().claim().equals(Optional.of(job.claim))
                && job.cleanup == (source.state() == State.ENDED);
    }

    private static boolean fails(SourceStatus source) {
        return !source.row().progress().failure().isEmpty();
    }

    private void advance(SourceStatus source) {
        SourceRow row = source.row();
        Running job = running.get(row.volume());
        if (job != null) {
            if (isFor(job, source)) {
                report(job, source);
            }
        } else if (row.claim().filter(claim -> claim.runner() == runner).isPresent()) {
            running.put(row.volume(), new Running(source, jobs.apply(source), clock.getAsLong()));
        } else if (mayClaim(source)
                && submit(
                        new Command.ClaimSource(
                                row.volume(),
                                row.version(),
                                new SourceRow.Claim(runner, UUID.randomUUID())))) {
            wake.run();
        }
    }

    private boolean mayClaim(SourceStatus source) {
        if (source.runnerName().isEmpty()) {
            return true;
        }
        if (!fails(source)) {
            return false;
        }
        long now = clock.getAsLong();
        long since = failingSince.computeIfAbsent(source.row().claim().orElseThrow(), _ -> now);
        boolean starting = source.row().progress().isNew() && source.row().version() < NEW_VERSIONS;
        return now - since >= (starting ? START_TIMEOUT : FAILURE_TIMEOUT).toNanos();
    }

    private void report(Running job, SourceStatus source) {
        SourceProgress stored = source.row().progress();
        SourceProgress now = job.job.update(source);
        boolean urgent =
                now.connected() != stored.connected() || !now.failure().equals(stored.failure());
        if (urgent
                || (!now.equals(stored)
                        && clock.getAsLong() - job.reportedAt >= REPORT_INTERVAL.toNanos())) {
            job.reportedAt = clock.getAsLong();
            var _ = submit(new Command.ReportSource(source.row().volume(), job.claim, now));
        }
    }

    /** Returns false if the source has changed meanwhile, which the next step shows. */
    private boolean submit(Command command) {
        Answer answer = metadata.submit(command);
        if (answer instanceof Answer.Rejected(ErrorCode code, String _)
                && (code == ErrorCode.CONFLICT || code == ErrorCode.NOT_FOUND)) {
            return false;
        }
        Answers.expect(answer, Answer.Done.class);
        return true;
    }

    /** Cancels all jobs. The end of the runner's session then frees their claims. */
    void end(Duration limit) {
        running.values().forEach(job -> job.attempt.cancel());
        running.values().forEach(job -> job.attempt.awaitCleanup(limit));
    }
}
