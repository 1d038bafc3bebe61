package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Wait;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Requests extra backups or restore drills of backup schedules, and waits for their results. */
public final class ScheduleRuns {

    private final MetadataClient metadata;

    private final Schedules schedules;
    private final Wait wait;

    /**
     * Creates the action.
     *
     * @param wait whether to wait until a run that started after the request has ended, and to
     *     throw if it has failed
     */
    public ScheduleRuns(MetadataClient metadata, Wait wait) {
        this.metadata = metadata;

        this.schedules = new Schedules(metadata, ScheduleSettings.Kind.BACKUP);
        this.wait = wait;
    }

    /**
     * Does the work for the schedules that include all the named volumes, or for those of the
     * volumes with the labels, whether derived or not. If one of the latter has none, the others
     * still run, and the call then fails.
     */
    public ScheduledBackupsReport on(
            Selection selection, BiConsumer<ScheduleRuns, List<JobRow>> work) {
        Map<VolumeId, String> unscheduled = new HashMap<>();
        List<Schedule> found;
        if (selection.isByLabels()) {
            new ScheduleSelectors(metadata, ScheduleSettings.Kind.BACKUP).apply();
            unscheduled.putAll(schedules.volumes(selection.labels()));
            if (unscheduled.isEmpty()) {
                throw new StorageException(
                        ErrorCode.NOT_FOUND, "no volume has the labels " + selection.text());
            }
            found =
                    schedules.all().stream()
                            .filter(row -> selection.includes(row.settings()))
                            .filter(row ->
                                    row.volumes().stream().anyMatch(unscheduled::containsKey))
                            .toList();
            found.forEach(row -> row.volumes().forEach(unscheduled::remove));
        } else {
            found = schedules.find(selection, false);
        }
        work.accept(this, found.stream().map(JobRow.class::cast).toList());
        if (!unscheduled.isEmpty()) {
            int others = unscheduled.size() - 1;
            String more = others > 0 ? " or " + others + " more with these labels" : "";
            throw selection.noBackupSchedule(
                    "volume '%s'%s".formatted(Collections.min(unscheduled.values()), more));
        }
        Set<Long> ids = found.stream().map(Schedule::id).collect(Collectors.toSet());
        return schedules.reportBackups(row -> ids.contains(row.id()), Map.of());
    }

    /** Runs each of these schedules now. */
    public void backUp(List<JobRow> jobs) {
        requireRunner(jobs, "start 'ashlar runner', or use 'ashlar backup create'");
        jobs.forEach(job ->
                metadata.submit(
                        new Command.RequestJob(job.id(), job.state().epoch()), Answer.Done.class));
        if (wait.enabled()) {
            jobs.forEach(this::awaitBackup);
        }
    }

    /** Runs a restore drill of each of these schedules now. */
    public void drill(List<JobRow> jobs) {
        requireRunner(jobs, "start 'ashlar runner'");
        List<Long> epochs = jobs.stream().map(this::requestDrill).toList();
        for (int i = 0; wait.enabled() && i < jobs.size(); i++) {
            awaitDrill(jobs.get(i), epochs.get(i));
        }
    }

    private void requireRunner(List<JobRow> jobs, String remedy) {
        if (wait.enabled() && !jobs.isEmpty() && current(jobs.getFirst()).runners().isEmpty()) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no runner is alive: " + remedy);
        }
    }

    /** Returns the epoch of the last drill before the request. */
    private long requestDrill(JobRow job) {
        long epoch = drillsOf(job).mapToLong(row -> row.state().epoch()).findFirst().orElse(0);
        metadata.submit(new Command.RequestDrill(job.id(), epoch), Answer.Done.class);
        return epoch;
    }

    /** Waits for the end of a run that started after {@code seen} was read. */
    private void awaitBackup(JobRow seen) {
        String store = seen.task().store();
        while (true) {
            Answer.Jobs now = current(seen);
            JobState state =
                    existing(
                                    now.jobs().stream().filter(job -> job.id() == seen.id()),
                                    "the schedule was")
                            .state();
            if (hasEnded(state, seen.state().epoch())) {
                if (state.failure().isEmpty()) {
                    return;
                }
                String outcome =
                        state.failures() > 0 ? "failed, and will be retried:" : "is stored, but";
                throw new StorageException(
                        ErrorCode.IO,
                        "the backup to %s %s %s".formatted(store, outcome, state.failure()));
            }
            requireRunnerStill(now, "backup");
            wait.pause("the backup to " + store);
        }
    }

    private void awaitDrill(JobRow job, long after) {
        while (true) {
            DrillRow row =
                    existing(
                            drillsOf(job).filter(now -> now.state().epoch() >= after),
                            "the schedule or its drills were");
            if (hasEnded(row.state(), after)) {
                requireSuccess(job, row);
                return;
            }
            requireRunnerStill(current(job), "drill");
            wait.pause("the restore drill from " + job.task().store());
        }
    }

    private static <T> T existing(Stream<T> rows, String subject) {
        return rows.findFirst()
                .orElseThrow(() ->
                        new StorageException(ErrorCode.NOT_FOUND, subject + " removed meanwhile"));
    }

    /** Whether a run after the one of this epoch has ended. */
    private static boolean hasEnded(JobState state, long after) {
        return (state.running() ? state.epoch() - 1 : state.epoch()) > after;
    }

    private static void requireRunnerStill(Answer.Jobs now, String what) {
        if (now.runners().isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "no runner is alive any more; the " + what + " runs when one is started");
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

    private Answer.Jobs current(JobRow job) {
        return Answers.retryWhileUnavailable(
                () -> metadata.ask(new Query.ListJobs(job.volumes()), Answer.Jobs.class));
    }

    private Stream<DrillRow> drillsOf(JobRow job) {
        return Answers.retryWhileUnavailable(
                () -> metadata.ask(new Query.ListDrills(List.of(job.id())), Answer.Drills.class))
                .drills()
                .stream();
    }
}
