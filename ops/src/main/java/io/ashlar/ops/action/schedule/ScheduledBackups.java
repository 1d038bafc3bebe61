package io.ashlar.ops.action.schedule;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Backoff;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.DrillsReport;
import io.ashlar.ops.report.ScheduledBackupsReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Sets, lists, removes and runs backup schedules. */
public final class ScheduledBackups {
    /** The number of attempts to submit a command. With backoff, they take about 10 s in total. */
    private static final int ATTEMPTS = 16;

    private final MetadataClient metadata;

    public ScheduledBackups(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /**
     * Creates or changes a schedule.
     *
     * @param protect whether only an administrator may change it from now on. If a metadata peer
     *     may run an earlier version, that is not recorded, with a warning
     */
    public DrillsReport<ScheduledBackupsReport> set(
            List<String> volumes,
            ScheduleSettings settings,
            boolean protect,
            Consumer<String> warnings) {
        Command command = new Command.SetSchedule(volumes, settings, System.currentTimeMillis());
        // A new leader rejects the command until all servers have reported to it.
        Answer answer = metadata.submit(command);
        Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
        for (int attempt = 1;
                attempt < ATTEMPTS
                        && answer instanceof Answer.Rejected(ErrorCode code, String _)
                        && code == ErrorCode.UNAVAILABLE;
                attempt++) {
            LockSupport.parkNanos(backoff.next().toNanos());
            answer = metadata.submit(command);
        }
        JobRow job = accept(answer).jobs().getFirst();
        if (protect
                && Rejections.ifSupported(() ->
                                metadata.submit(
                                        new Command.ProtectJob(job.id()), Answer.Done.class))
                        .isEmpty()) {
            warnings.accept(
                    "API tenants can still remove backup schedule "
                            + job.id()
                            + ": set it again when all metadata peers are up and run this version");
        }
        return report(List.of(job));
    }

    /** Whether a schedule for this store has a key. */
    public boolean encryptsTo(String store) {
        return jobs(List.of()).jobs().stream()
                .map(JobRow::task)
                .anyMatch(task -> task.store().equals(store) && !task.keyFile().isEmpty());
    }

    /** Lists the schedules that include one of these volumes. */
    public DrillsReport<ScheduledBackupsReport> list(Map<VolumeId, String> volumes) {
        Answer.Jobs all = jobs(List.of());
        List<JobRow> jobs =
                all.jobs().stream()
                        .filter(job -> job.volumes().stream().anyMatch(volumes::containsKey))
                        .toList();
        return DrillsReport.ofSchedules(
                metadata,
                metadata.names(
                        jobs.stream().flatMap(job -> job.volumes().stream()).toList(), volumes),
                new Answer.Jobs(jobs, all.runners(), List.of(), all.nowMillis()));
    }

    public DoneReport remove(List<String> volumes, Optional<String> store) {
        for (JobRow job : find(volumes, store, true)) {
            metadata.submit(new Command.RemoveJob(job.id()), Answer.Done.class);
        }
        return new DoneReport("unscheduled", String.join(",", volumes));
    }

    /**
     * Requests a run of each schedule that includes all these volumes.
     *
     * @param wait whether to wait until the runs have ended, and to throw if any of them failed
     */
    public DrillsReport<ScheduledBackupsReport> run(
            List<String> volumes, Optional<String> store, Wait wait) {
        return run(find(volumes, store, false), wait);
    }

    /** Requests a run of each of these schedules. */
    public DrillsReport<ScheduledBackupsReport> run(List<JobRow> jobs, Wait wait) {
        if (wait.enabled() && !jobs.isEmpty() && jobs(List.of()).runners().isEmpty()) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "no runner is alive: start 'ashlar runner', or use 'ashlar backup create'");
        }
        for (JobRow job : jobs) {
            metadata.submit(
                    new Command.RequestJob(job.id(), job.state().epoch()), Answer.Done.class);
        }
        if (wait.enabled()) {
            jobs.forEach(job -> await(job, wait));
        }
        return report(jobs);
    }

    /**
     * Requests a restore drill of each schedule that includes all these volumes.
     *
     * @param wait whether to wait until the drills have ended, and to throw if any of them failed
     */
    public DrillsReport<ScheduledBackupsReport> drill(
            List<String> volumes, Optional<String> store, Wait wait) {
        return drill(find(volumes, store, false), wait);
    }

    /** Requests a restore drill of each of these schedules. */
    DrillsReport<ScheduledBackupsReport> drill(List<JobRow> jobs, Wait wait) {
        new DrillRequests(metadata).run(jobs, wait);
        return report(jobs);
    }

    /** Waits for the end of a run that started after {@code seen} was read. */
    private void await(JobRow seen, Wait wait) {
        while (true) {
            Answer.Jobs now = Answers.retryWhileUnavailable(() -> jobs(seen.volumes()));
            JobState state =
                    now.jobs().stream()
                            .filter(job -> job.id() == seen.id())
                            .findFirst()
                            .orElseThrow(() ->
                                    new StorageException(
                                            ErrorCode.NOT_FOUND,
                                            "the schedule was removed meanwhile"))
                            .state();
            long lastEnded = state.running() ? state.epoch() - 1 : state.epoch();
            if (lastEnded > seen.state().epoch()) {
                if (!state.failure().isEmpty()) {
                    throw new StorageException(
                            ErrorCode.IO,
                            "the backup to %s %s%s"
                                    .formatted(
                                            seen.task().store(),
                                            state.failures() > 0
                                                    ? "failed, and will be retried: "
                                                    : "is stored, but ",
                                            state.failure()));
                }
                return;
            }
            if (now.runners().isEmpty()) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "no runner is alive any more; the backup runs when one is started");
            }
            wait.pause("the backup to " + seen.task().store());
        }
    }

    /**
     * Finds the schedules that include all these volumes. If {@code exactly} is set, a schedule
     * that also has other volumes does not match.
     */
    private List<JobRow> find(List<String> volumes, Optional<String> store, boolean exactly) {
        List<VolumeId> ids =
                volumes.stream()
                        .distinct()
                        .map(name -> metadata.volume(name).volume().id())
                        .toList();
        List<JobRow> found =
                jobs(ids).jobs().stream()
                        .filter(job -> store.isEmpty() || store.get().equals(job.task().store()))
                        .filter(job ->
                                job.volumes().containsAll(ids)
                                        && (!exactly || ids.containsAll(job.volumes())))
                        .toList();
        if (found.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "no backup schedule%s has %s%s: see 'ashlar backup schedules'"
                            .formatted(
                                    store.map(location -> " for " + location).orElse(""),
                                    exactly ? "exactly " : "",
                                    String.join(",", volumes)));
        }
        return found;
    }

    /** Reports the current state of a few schedules. */
    private DrillsReport<ScheduledBackupsReport> report(List<JobRow> shown) {
        Set<Long> ids = shown.stream().map(JobRow::id).collect(Collectors.toSet());
        Answer.Jobs all = jobs(List.of());
        List<JobRow> jobs = all.jobs().stream().filter(job -> ids.contains(job.id())).toList();
        return DrillsReport.ofSchedules(
                metadata,
                metadata.names(jobs.stream().flatMap(job -> job.volumes().stream()).toList()),
                new Answer.Jobs(jobs, all.runners(), List.of(), all.nowMillis()));
    }

    private Answer.Jobs jobs(List<VolumeId> volumes) {
        return accept(metadata.ask(new Query.ListJobs(volumes)));
    }

    private static Answer.Jobs accept(Answer answer) {
        if (answer instanceof Answer.Rejected(ErrorCode code, String message)
                && code == ErrorCode.WRONG_VERSION) {
            throw new StorageException(
                    code, "backup schedules need an upgraded cluster: " + message);
        }
        return Answers.expect(answer, Answer.Jobs.class);
    }
}
