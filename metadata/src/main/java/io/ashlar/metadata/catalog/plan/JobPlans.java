package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ProtectionRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.StoreRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/**
 * Validates the commands for backup jobs and for the runners (the processes that execute them), and
 * turns them into log events.
 */
final class JobPlans {
    static final int MAX_RUNNERS = 256;
    private static final int MAX_TEXT = 500;

    private JobPlans() {}

    static void check(TablesView tables, BackupTask task, List<VolumeId> volumes) {
        checkText("the store's location", task.store());

        if (!task.keyFile().isEmpty()) {
            checkText("the key file's path", task.keyFile());
        }
        StorePlans.check(tables, task);
        if (StoreRule.encrypts(tables, task)) {
            return;
        }
        for (VolumeId id : volumes) {
            VolumeRow volume = tables.volumes().require(id);
            if (volume.policy().key().isPresent()) {
                throw Refusal.invalid(
                        "volume '%s' is encrypted, so its backups must be, too: add --key FILE"
                                .formatted(volume.name()));
            }
        }
    }

    static void checkText(String what, String text) {
        if (text.isBlank()
                || text.length() > MAX_TEXT
                || text.chars().anyMatch(Character::isISOControl)) {
            throw Refusal.invalid(
                    "%s must be one line of 1 to %s characters".formatted(what, MAX_TEXT));
        }
    }

    static Plan remove(TablesView tables, Command.RemoveJob c) {
        tables.jobs()
                .get(c.job())
                .ifPresent(job -> SelectorPlans.checkNotDerived(tables, job.id(), job.volumes()));
        return tables.jobs().get(c.job()).isEmpty()
                ? Plan.DONE
                : new Proposed(new Event.JobRemoved(c.job()));
    }

    static Plan protect(TablesView tables, Command.ProtectJob c) {
        return ProtectionRule.isProtected(tables, job(tables, c.job()).id())
                ? Plan.DONE
                : new Proposed(new Event.JobProtected(c.job()));
    }

    static Plan request(TablesView tables, Command.RequestJob c) {
        JobState state = job(tables, c.job()).state();
        return state.requested() || state.epoch() != c.epoch()
                ? Plan.DONE
                : new Proposed(new Event.JobRequested(c.job(), c.epoch()));
    }

    static Plan start(TablesView tables, LeaderView leader, Command.StartJob c) {
        JobRow job = job(tables, c.job());
        if (!job.state().idleAfter(c.epoch())
                || tables.runners().get(c.runner()).filter(row -> row.job() == 0).isEmpty()) {
            throw Refusal.conflict(
                    "the backup job cannot start: it is already running, or the runner is busy");
        }
        String name = "backup-" + SchedulePlans.time(c.now()) + "-" + job.id();
        try {
            List<SnapshotRow> rows = SchedulePlans.snapshots(tables, job, name, c.now());
            return Plan.unlessConflict(
                    tables,
                    leader,
                    new Event.JobStarted(
                            job.id(),
                            c.epoch(),
                            c.runner(),
                            c.now(),
                            tables.cluster().next(),
                            rows));
        } catch (Refusal refusal) {

            return new Proposed(
                    new Event.JobNotStarted(
                            job.id(), c.epoch(), c.now(), oneLine(SchedulePlans.failure(refusal))));
        }
    }

    static Plan end(TablesView tables, Command.EndJob c) {
        if (!c.complete() && c.failure().isBlank()) {
            throw Refusal.invalid("a failed run needs a reason");
        }
        String failure = oneLine(c.failure());
        JobState state = job(tables, c.job()).state();
        if (state.idleAfter(c.epoch()) && state.failure().equals(failure)) {
            return Plan.DONE; // a repeated command
        }
        checkRunning(tables, c.job(), c.epoch());
        return new Proposed(new Event.JobEnded(c.job(), c.epoch(), c.complete(), failure));
    }

    static Plan record(TablesView tables, Command.RecordBackup c) {
        boolean byStore = tables.version().isAtLeast(ClusterVersion.V0_4_0);
        BackupRow backup = c.backup();
        if (c.job() != 0) {
            checkRunning(tables, c.job(), c.epoch());
        }
        if (!JobRule.isAlive(tables, backup.volume())) {
            throw Refusal.notFound("no volume with id " + backup.volume());
        }
        checkText("the store's location", backup.store());
        checkText("the backup's name", backup.name());
        if (backup.snapshot().value() >= tables.cluster().next().nextVolume()) {
            throw Refusal.invalid("there never was a snapshot with id " + backup.snapshot());
        }
        BackupRow merged = backup.after(tables.backups().get(backup.volume()).filter(_ -> byStore));
        boolean counts =
                JobRule.isNewest(tables, backup)
                        || merged.otherStores().containsAll(backup.inEachStore());
        return c.job() == 0 && !counts
                ? Plan.DONE
                : new Proposed(new Event.BackupRecorded(merged, c.job(), c.epoch()));
    }

    static Plan forget(TablesView tables, Command.ForgetBackup c) {
        for (BackupRow previous : c.previous().stream().toList()) {
            checkText("the backup's name", previous.name());
            if (!previous.volume().equals(c.volume())
                    || !previous.store().equals(c.store())
                    || !previous.otherStores().isEmpty()
                    || previous.snapshot().compareTo(c.snapshot()) >= 0) {
                throw Refusal.invalid(
                        "only an earlier backup in the same store can take its place");
            }
        }
        return tables.backups().has(c.volume(), row -> row.isOf(c.store(), c.snapshot()))
                ? new Proposed(
                        new Event.BackupForgotten(
                                c.volume(), c.store(), c.snapshot(), c.previous()))
                : Plan.DONE;
    }

    static Plan register(TablesView tables, Command.RegisterRunner c) {
        if (c.runner() <= 0) {
            throw Refusal.invalid("a runner's id is above 0, not " + c.runner());
        }
        VolumePlans.checkName("runner", c.name());
        if (tables.runners().get(c.runner()).isPresent()) {
            return Plan.DONE;
        }
        if (tables.runners().rows().size() >= MAX_RUNNERS) {
            throw Refusal.conflict("a cluster has at most %s runners".formatted(MAX_RUNNERS));
        }
        return new Proposed(new Event.RunnerRegistered(c.runner(), c.name()));
    }

    static Plan remove(TablesView tables, Command.RemoveRunner c) {
        String what = c.expired() ? "stopped sending heartbeats" : "was shut down";
        return tables.runners()
                .get(c.runner())
                .<Plan>map(row ->
                        new Proposed(
                                new Event.RunnerRemoved(
                                        row.id(), "runner '%s' %s".formatted(row.name(), what))))
                .orElse(Plan.DONE);
    }

    private static void checkRunning(TablesView tables, long job, long epoch) {
        if (JobRule.running(tables, job, epoch).isEmpty()) {
            throw new Refusal(
                    ErrorCode.FENCED,
                    "run %s of backup schedule %s has ended".formatted(epoch, job));
        }
    }

    static JobRow job(TablesView tables, long id) {
        return tables.jobs()
                .get(id)
                .orElseThrow(() -> Refusal.notFound("no backup schedule " + id));
    }

    /**
     * Reduces a failure message to one line, because it may contain arbitrary text from a backup
     * store.
     */
    private static String oneLine(String text) {
        return Utf8.oneLine(text, MAX_TEXT);
    }
}
