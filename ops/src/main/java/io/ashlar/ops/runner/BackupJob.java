package io.ashlar.ops.runner;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.BackupCreation;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.backup.store.BackupDetails;
import io.ashlar.ops.backup.store.BackupOwner;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoreActivity;
import io.ashlar.ops.tables.TableExport;
import io.ashlar.ops.work.Outcome;
import io.ashlar.ops.work.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs one run of a scheduled backup job: it backs up each of the job's volumes, stores a copy
 * of the cluster's metadata (the mapping tables), and prunes old backups. One thread calls {@link
 * #run}; any thread may cancel the run or read its progress.
 */
final class BackupJob extends Task<JobRow, Command.EndJob> {
    private static final Logger LOG = LoggerFactory.getLogger(BackupJob.class);

    /**
     * After this many volumes have failed in a row, the store is the likely cause, and the
     * remaining volumes are not tried.
     */
    private static final int MAX_CONSECUTIVE_FAILURES = 3;

    /** The clients and services that all runs in one runner process share. */
    record Context(
            MetadataClient metadata,
            Optional<TlsFiles> tls,
            Destination.Opener stores,
            TableExports exports,
            RunnerClock clock) {}

    private final JobRow job;
    private final Context context;
    private final BackupRuns runs;
    private final long startedNanos;
    private final RunCalls calls;
    private final StoreActivity activity;
    private final List<String> failures = new ArrayList<>();
    private int saved;

    BackupJob(long session, JobRow job, Context context, BackupRuns runs) {
        super("backup", session, List.of(job.id(), job.state().epoch()), job);
        this.job = job;
        this.context = context;
        this.runs = runs;
        this.startedNanos = context.clock().nanos();
        this.calls = new RunCalls(context.metadata(), context.clock(), this::isCancelled);
        this.activity = new StoreActivity(context.clock()::nanos);
    }

    /** Does the work, and returns the command that reports its outcome. */
    @Override
    protected Command.EndJob run() {
        activity.observe(() -> attempt("", this::useStore));
        String failure = failures.isEmpty() ? "" : failures.getFirst();
        if (failures.size() > 1) {
            failure += " (and %d more)".formatted(failures.size() - 1);
        }
        if (!isCancelled()) {
            runs.count(failure.isEmpty());
            if (!failure.isEmpty()) {
                LOG.warn("{}: {}", this, failure);
            }
        }
        return new Command.EndJob(job.id(), job.state().epoch(), complete(), failure);
    }

    @Override
    protected void report(Outcome<Command.EndJob> result) {
        context.metadata().submit(command(result), Answer.Done.class);
        runs.becameFree();
        wake();
    }

    Command.EndJob command(Outcome<Command.EndJob> result) {
        return result.orElse(
                e -> new Command.EndJob(job.id(), job.state().epoch(), false, e.toString()));
    }

    private boolean complete() {
        return saved == job.volumes().size();
    }

    private void useStore() {
        runs.checkRoom();
        ClusterId cluster = calls.repeat(MetadataClient::clusterId);
        try (Destination store = context.stores().open(cluster, job)) {
            saveAgain(store, saveDue(store));
            if (saved > 0) {
                attempt("the cluster's record was not stored: ", store::saveRecord);
                attempt("the mapping tables were not exported: ", () -> exportTables(store));
            }
            if (complete()) {
                attempt("pruning failed: ", () -> prune(store));
            }
            if (saved > 0) {
                attempt("the locks were not extended: ", store::extendLocks);
            }
        }
    }

    /**
     * Returns the volumes in the order in which to try them. Each retry begins with a different
     * volume, so that failing volumes cannot block the others.
     */
    private List<VolumeId> retryOrder() {
        List<VolumeId> volumes = new ArrayList<>(job.volumes());
        if (volumes.size() > MAX_CONSECUTIVE_FAILURES) {
            Collections.rotate(volumes, -job.state().failures());
        }
        return volumes;
    }

    /**
     * Backs up the volumes. A retry skips those that already have a backup from the schedule's
     * current period, and returns them with that backup's time.
     */
    private Map<VolumeId, Long> saveDue(Destination store) {
        Map<VolumeId, Long> skipped = new LinkedHashMap<>();
        int consecutive = 0;
        for (VolumeId volume : retryOrder()) {
            Runnable step =
                    () -> {
                        OptionalLong current =
                                job.state().failures() > 0
                                        ? currentBackup(store, volume)
                                        : OptionalLong.empty();
                        current.ifPresentOrElse(
                                at -> skipped.put(volume, at), () -> save(store, volume));
                    };
            if (consecutive < MAX_CONSECUTIVE_FAILURES) {
                consecutive = attempt("", step) ? 0 : consecutive + 1;
            }
        }
        return skipped;
    }

    /**
     * Backs up the skipped volumes until any has failed, starting with the one whose backup is
     * oldest. Otherwise every retry would add a backup of those that work, and make an older one
     * expire.
     */
    private void saveAgain(Destination store, Map<VolumeId, Long> skipped) {
        for (var volume :
                skipped.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
            if (failures.isEmpty()) {
                attempt("", () -> save(store, volume.getKey()));
            }
        }
    }

    /** Returns the time of a volume's newest backup, if that is from the current period. */
    private OptionalLong currentBackup(Destination store, VolumeId volume) {
        VolumeRow row =
                calls.ask(new Query.ReadVolume(volume), Answer.Volume.class).view().volume();
        ScheduleSettings settings =
                calls.repeat(group -> ScheduleCalendars.read(group, List.of(job))).settings(job);
        return store.newestMillis(row).stream()
                .filter(last -> !settings.due(last, job.state().startedMillis()))
                .findAny();
    }

    private void save(Destination store, VolumeId volume) {
        advance(0);
        SnapshotSource source = new JobSnapshots(job, calls, context.tls()).await(volume);
        String volumeName = source.volume().volume().name();
        BackupOwner owner = owner(source.volume().volume());
        BackupDetails details =
                calls.repeat(group ->
                        BackupCreation.details(
                                group,
                                source,
                                job.task().store(),
                                owner,
                                Optional.of(
                                        new BackupDetails.Schedule(
                                                job.id(), job.recurrence().every().seconds()))));
        String name;
        try {
            name = store.save(source.with(details), this::advance);
        } catch (StorageException e) {
            throw job.volumes().size() == 1
                    ? e
                    : new StorageException(
                            e.code(), "volume '%s': %s".formatted(volumeName, e.getMessage()), e);
        }
        SnapshotRow snapshot = source.snapshot();
        BackupRow backup =
                new BackupRow(
                        volume,
                        snapshot.id(),
                        snapshot.atMillis(),
                        job.task().store(),
                        name,
                        List.of());
        calls.submit(new Command.RecordBackup(backup, job.id(), job.state().epoch()));
        saved++;
        LOG.info("stored backup {}@{} in {}", volumeName, name, job.task().store());
    }

    /** The schedule of a storage class is the operator's, although it is not protected. */
    private BackupOwner owner(VolumeRow volume) {
        boolean isProtected =
                calls.repeat(group -> group.schedulesOf(volume.id())).stream()
                        .filter(schedule -> schedule.restricted() || schedule.derived())
                        .flatMap(schedule -> schedule.settings().backup().stream())
                        .anyMatch(task -> task.store().equals(job.task().store()));
        return isProtected || ClaimName.of(volume.labels()).isPresent()
                ? BackupOwner.OPERATOR
                : BackupOwner.UNKNOWN;
    }

    private void exportTables(Destination store) {
        if (context.exports().due(job)) {
            store.saveTables(calls.repeat(TableExport::text));
            context.exports().stored(job);
        }
    }

    /**
     * Prunes old backups. It reads the job's retention again, because a user may have raised it
     * during a long backup.
     */
    private void prune(Destination store) {
        List<JobRow> jobs = calls.ask(new Query.ListJobs(job.volumes()), Answer.Jobs.class).jobs();
        Set<Long> ids = jobs.stream().map(JobRow::id).collect(Collectors.toSet());
        jobs.stream()
                .filter(now -> now.id() == job.id() && now.state().runningIn(job.state().epoch()))
                .map(now -> now.task().keep())
                .filter(keep -> !keep.equals(BackupTask.Keep.ALL))
                .findFirst()
                .ifPresent(keep -> store.prune(keep, ids));
    }

    /**
     * Runs one step, and returns whether it succeeded. Anything that the step throws is caught here
     * and recorded in the run's outcome.
     */
    private boolean attempt(String prefix, Runnable step) {
        try {
            calls.checkNotCancelled();
            step.run();
            return true;
        } catch (StorageException e) {
            failures.add(prefix + Objects.requireNonNullElse(e.getMessage(), e.code().name()));
        } catch (RuntimeException | Error e) {
            if (!isCancelled()) {
                LOG.error("backup schedule {} failed unexpectedly", job.id(), e);
            }
            failures.add(prefix + e);
        }
        return false;
    }

    @Override
    protected void onCancel() {
        LOG.warn("cancelling the run of {}", this);
        runs.count(false);
    }

    @Override
    public String toString() {
        return "backup schedule " + job.id();
    }

    Duration age() {
        return Duration.ofNanos(context.clock().nanos() - startedNanos);
    }

    /** Whether the run has lasted so long that other jobs should not wait for it. */
    boolean isLong() {
        return age().compareTo(RunnerRow.LONG_RUN) >= 0;
    }

    /** Whether the run waits for a store that does not answer. */
    boolean isBlocked() {
        return activity.isBlocked();
    }
}
