package io.ashlar.ops.action.schedule;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Wait;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Requests restore drills of backup schedules, and waits for their results. */
public final class DrillRequests {
    /** The time in which a free runner claims a drill, with a wide margin. */
    private static final Duration CLAIM_TIMEOUT = Duration.ofMinutes(1);

    private final MetadataClient metadata;

    public DrillRequests(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /**
     * Requests a drill of each schedule.
     *
     * @param wait whether to wait until a drill that started after this call has ended, and to
     *     throw if it has failed
     */
    public void run(List<JobRow> jobs, Wait wait) {
        if (wait.enabled() && !jobs.isEmpty() && schedules(jobs.getFirst()).runners().isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE, "no runner is alive: start 'ashlar runner'");
        }
        List<Long> epochs = jobs.stream().map(this::request).toList();
        for (int i = 0; wait.enabled() && i < jobs.size(); i++) {
            await(jobs.get(i), epochs.get(i), wait);
        }
    }

    /** Returns the epoch of the last drill before the request. */
    private long request(JobRow job) {
        long epoch =
                drills(List.of(job.id())).stream()
                        .mapToLong(row -> row.state().epoch())
                        .findFirst()
                        .orElse(0);
        metadata.submit(new Command.RequestDrill(job.id(), epoch), Answer.Done.class);
        return epoch;
    }

    private void await(JobRow job, long after, Wait wait) {
        long waitingSince = 0;
        while (true) {
            DrillRow row =
                    drills(List.of(job.id())).stream()
                            .filter(now -> now.state().epoch() >= after)
                            .findFirst()
                            .orElseThrow(() ->
                                    new StorageException(
                                            ErrorCode.NOT_FOUND,
                                            "the schedule or its drills were removed meanwhile"));
            JobState state = row.state();
            if ((state.running() ? state.epoch() - 1 : state.epoch()) > after) {
                requireSuccess(job, row);
                return;
            }
            Answer.Jobs now = schedules(job);
            if (now.runners().isEmpty()) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "no runner is alive any more; the drill runs when one is started");
            }
            if (state.running() || waitingSince == 0 || now.nowMillis() == 0) {
                waitingSince = now.nowMillis();
            } else if (now.nowMillis() - waitingSince > CLAIM_TIMEOUT.toMillis()) {
                requireBusyRunner(job);
                waitingSince = now.nowMillis();
            }
            wait.pause("the restore drill from " + job.task().store());
        }
    }

    private void requireSuccess(JobRow job, DrillRow row) {
        if (row.state().failures() > 0) {
            String volume =
                    metadata.names(job.volumes()).values().stream()
                            .min(Comparator.naturalOrder())
                            .orElse("VOLUME");
            throw new StorageException(
                    row.damage().isEmpty() ? ErrorCode.IO : ErrorCode.CORRUPT,
                    "the restore drill from %s failed: %s; %s"
                            .formatted(
                                    job.task().store(),
                                    row.failure(),
                                    row.remedy(volume, job.task())));
        }
    }

    /** A drill that waits is worth waiting for only if runners are working on others. */
    private void requireBusyRunner(JobRow job) {
        List<DrillRow> all = drills(List.of());
        long lastEnd = all.stream().mapToLong(DrillRow::endedMillis).max().orElse(0);
        if (all.stream().noneMatch(row -> row.state().running())
                && schedules(job).nowMillis() - lastEnd > CLAIM_TIMEOUT.toMillis()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "no runner has started the drill within a minute: runners of earlier releases run no drills, so upgrade one");
        }
    }

    private Answer.Jobs schedules(JobRow job) {
        return Answers.retryWhileUnavailable(
                () -> metadata.ask(new Query.ListJobs(job.volumes()), Answer.Jobs.class));
    }

    private List<DrillRow> drills(List<Long> jobs) {
        return Rejections.ifSupported(() ->
                        Answers.retryWhileUnavailable(() ->
                                metadata.ask(new Query.ListDrills(jobs), Answer.Drills.class)))
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.WRONG_VERSION,
                                "restore drills need an upgraded cluster: the metadata leader runs an earlier release"))
                .drills();
    }
}
