package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies the events of backup jobs and of the runners that execute them. While a job runs, the
 * tables record this in three places: the job's row is marked as running, the runner's row refers
 * to the job, and the job has temporary snapshots. An event that ends a run clears all three
 * atomically.
 */
final class JobChanges {
    /**
     * How many consecutive failures are retried at once when a job loses its runner. After that the
     * job backs off, because it may itself be crashing the runners.
     */
    private static final int IMMEDIATE_RETRIES = 2;

    private JobChanges() {}

    static Outcome removed(Tables tables, Event.JobRemoved e) {
        return change(tables.jobs().get(e.job()), job -> ScheduleChanges.remove(tables, job.id()));
    }

    static Outcome protect(Tables tables, Event.JobProtected e) {
        return change(
                tables.jobs().get(e.job()),
                job -> tables.put(Schema.PROTECTED_JOBS, job.id(), job.id()));
    }

    static Outcome requested(Tables tables, Event.JobRequested e) {
        return change(
                tables.jobs().get(e.job()).filter(job -> job.state().epoch() == e.epoch()),
                job -> put(tables, job, job.state().request()));
    }

    static Outcome started(Tables tables, Event.JobStarted e) {
        Optional<RunnerRow> runner = tables.runners().get(e.runner()).filter(row -> row.job() == 0);
        if (runner.isEmpty() || !SnapshotChanges.fit(tables, e.expected(), e.snapshots())) {
            return new Stale("the runner, the counters or a volume changed");
        }
        return change(
                tables.jobs().get(e.job()).filter(job -> job.state().idleAfter(e.epoch())),
                job -> {
                    put(
                            tables,
                            job,
                            job.state().start(e.runner(), runner.get().name(), e.atMillis()));
                    tables.put(Schema.RUNNERS, e.runner(), runner.get().withJob(job.id()));
                    SnapshotChanges.put(tables, e.snapshots());
                });
    }

    static Outcome notStarted(Tables tables, Event.JobNotStarted e) {
        return change(
                tables.jobs().get(e.job()).filter(job -> job.state().idleAfter(e.epoch())),
                job -> put(tables, job, job.state().start(0, "", e.atMillis()).fail(e.reason())));
    }

    static Outcome ended(Tables tables, Event.JobEnded e) {
        return change(
                JobRule.running(tables, e.job(), e.epoch()),
                job -> {
                    release(tables, job);
                    JobState state = job.state();
                    put(
                            tables,
                            job,
                            e.complete() ? state.succeed(e.failure()) : state.fail(e.failure()));
                });
    }

    static Outcome recorded(Tables tables, Event.BackupRecorded e) {
        BackupRow backup = e.backup();
        if (!JobRule.isAlive(tables, backup.volume())
                || (e.job() != 0 && JobRule.running(tables, e.job(), e.epoch()).isEmpty())) {
            return new Stale("the volume is gone, or the run has ended");
        }
        if (JobRule.isNewest(tables, backup)) {
            tables.put(Schema.BACKUPS, backup.volume(), backup);
        }
        if (e.job() != 0) {
            deleteSnapshots(tables, e.job(), backup.volume());
        }
        return Outcome.DONE;
    }

    static Outcome forgotten(Tables tables, Event.BackupForgotten e) {
        Optional<BackupRow> row =
                tables.backups().get(e.volume()).filter(last -> last.isOf(e.store(), e.snapshot()));
        if (row.isEmpty()) {
            return new Stale("another backup was recorded meanwhile");
        }
        Optional<BackupRow> others = row.get().without(e.store());
        e.previous()
                .map(previous -> previous.after(others))
                .or(() -> others)
                .ifPresentOrElse(
                        left -> tables.put(Schema.BACKUPS, e.volume(), left),
                        () -> tables.remove(Schema.BACKUPS, e.volume()));
        return Outcome.DONE;
    }

    static Outcome registered(Tables tables, Event.RunnerRegistered e) {
        if (tables.runners().get(e.runner()).isPresent()) {
            return new Stale("runner " + e.runner() + " is registered");
        }
        tables.put(Schema.RUNNERS, e.runner(), new RunnerRow(e.runner(), e.name(), 0));
        return Outcome.DONE;
    }

    static Outcome removed(Tables tables, Event.RunnerRemoved e) {
        return change(
                tables.runners().get(e.runner()),
                runner -> {
                    tables.jobs()
                            .get(runner.job())
                            .ifPresent(job -> {
                                release(tables, job);
                                put(tables, job, withoutRunner(job.state(), e.failure()));
                            });
                    DrillChanges.runnerRemoved(tables, e);
                    StoreChanges.runnerRemoved(tables, runner.id());
                    tables.remove(Schema.RUNNERS, runner.id());
                });
    }

    /** Returns the state of a backup or drill that has lost its runner. */
    static JobState withoutRunner(JobState state, String reason) {
        JobState failed = state.fail(reason);
        return failed.failures() <= IMMEDIATE_RETRIES ? failed.request() : failed;
    }

    private static <R> Outcome change(Optional<R> row, Consumer<R> write) {
        return Outcome.change(row, "the job or its runner changed", write);
    }

    private static void put(Tables tables, JobRow job, JobState state) {
        tables.put(Schema.JOBS, job.id(), job.with(state));
    }

    /** Removes what only a backup schedule has. See {@link ScheduleChanges#remove}. */
    static void remove(Tables tables, JobRow job) {
        release(tables, job);
        DrillChanges.forget(tables, job.id());
        tables.remove(Schema.PROTECTED_JOBS, job.id());
        tables.remove(Schema.JOBS, job.id());
    }

    /** Deletes the snapshots of a run, and frees its runner. */
    private static void release(Tables tables, JobRow job) {
        job.volumes().forEach(volume -> deleteSnapshots(tables, job.id(), volume));
        tables.runners()
                .get(job.state().runner())
                .ifPresent(runner -> tables.put(Schema.RUNNERS, runner.id(), runner.withJob(0)));
    }

    static void deleteSnapshots(Tables tables, long job, VolumeId volume) {
        for (SnapshotRow row : Views.namedSnapshots(tables, volume)) {
            if (row.schedule() == job) {
                CloneReferences.delete(tables, row);
            }
        }
    }
}
