package io.ashlar.ops.apiclient.relay;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.apiclient.ApiConnection;
import io.ashlar.ops.backup.BackupCheckReport;
import io.ashlar.ops.backup.BackupChecks;
import io.ashlar.ops.backup.BackupListReport;
import io.ashlar.ops.backup.BackupPruneReport;
import io.ashlar.ops.backup.BackupsReport;
import io.ashlar.ops.backup.RestoreReport;
import io.ashlar.ops.backup.SourceStartReport;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.volume.RevertReport;
import io.ashlar.ops.volume.TransferReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Has the API revert, back up, verify and restore volumes through its public routes. Each method
 * waits for the job, and returns the report of the corresponding local action.
 */
public record ApiJobs(RelayClient api, Observer observer, Consumer<String> warnings) {
    private record Job(
            String id,
            String state,
            double progress,
            Optional<Result> result,
            Optional<ApiConnection.Failure> error) {}

    private record Result(
            Optional<Long> bytes,
            Optional<String> backup,
            Optional<String> keptSnapshot,
            List<String> warnings) {
        Optional<String> previous(String volume) {
            return keptSnapshot.map(name -> volume + "@" + name);
        }
    }

    private record NewBackup(Optional<String> snapshot, boolean full) {}

    private record Restore(String to, boolean overwrite, Map<String, Object> policy) {}

    private record InstantRestore(String to, boolean instant, Map<String, Object> policy) {}

    /** Follows the jobs that a command waits for. */
    public interface Observer {
        /** Reports a running job, whose progress is from 0 to 1. */
        void running(String job, double progress);

        void ended();
    }

    public RevertReport revert(SnapshotName name) {
        Result done =
                result(
                        "POST",
                        RelayClient.path(
                                "volumes", name.volume(), "snapshots", name.snapshot(), "revert"),
                        Optional.empty());
        return new RevertReport(
                name.toString(), done.bytes.orElseThrow(), done.previous(name.volume()).orElse(""));
    }

    /** Backs up {@code VOLUME} or {@code VOLUME@SNAPSHOT}. */
    public BackupsReport backUp(String store, String target, boolean full) {
        String volume = volume(target);
        Result done =
                result(
                        "POST",
                        RelayClient.path("backup-stores", store, "volumes", volume, "backups"),
                        Optional.of(new NewBackup(name(target), full)));
        return new BackupsReport(List.of(find(store, volume + "@" + done.backup.orElseThrow())));
    }

    public BackupListReport list(String store, Optional<String> volume) {
        RelayMessages.BackupListing listing = listing(store, volume);
        listing.warnings().forEach(warnings);
        return new BackupListReport(listing.listed(), listing.holds());
    }

    /** Verifies one backup, those of one volume, or all, with one job for each backup. */
    public BackupCheckReport verify(String store, Optional<String> target) {
        BackupsReport all = listing(store, target.map(ApiJobs::volume)).listed();
        Predicate<String> wanted =
                name -> target.flatMap(ApiJobs::name).stream().allMatch(name::equals);
        List<BackupCheckReport.Checked> checked = new ArrayList<>();
        for (BackupsReport.Backup backup : all.backups()) {
            if (wanted.test(backup.name())) {
                checked.add(
                        new BackupCheckReport.Checked(
                                backup.volume(), backup.name(), damage(store, backup)));
            }
        }
        all.damaged().stream().filter(root -> wanted.test(root.name())).forEach(checked::add);
        if (checked.isEmpty()) {
            throw BackupChecks.nothingToVerify(target);
        }
        return new BackupCheckReport(checked);
    }

    private List<String> damage(String store, BackupsReport.Backup backup) {
        Job job =
                run(
                        "POST",
                        path(store, backup.volume(), backup.name()) + "/verify",
                        Optional.empty());
        Optional<ApiConnection.Failure> damage =
                job.error.filter(error -> error.code().equals(ErrorCode.CORRUPT.name()));
        if (damage.isPresent()) {
            return List.of(damage.get().detail());
        }
        Result _ = result(job);
        return List.of();
    }

    /** Restores {@code VOLUME@BACKUP}, or the newest backup of {@code VOLUME}. */
    public RestoreReport restore(
            String store,
            String target,
            Optional<String> to,
            boolean overwrite,
            VolumeSettings settings) {
        long startNanos = System.nanoTime();
        BackupsReport.Backup backup = find(store, target);
        String volume = to.orElse(backup.volume());
        Result done =
                result(
                        "POST",
                        path(store, backup.volume(), backup.name()) + "/restore",
                        Optional.of(new Restore(volume, overwrite, settings.byKey())));
        return new RestoreReport(
                new TransferReport(
                        "restored",
                        volume,
                        backup.volume() + "@" + backup.name(),
                        "backup",
                        backup.data(),
                        (System.nanoTime() - startNanos) / 1e9,
                        done.previous(volume)),
                List.of());
    }

    public BackupPruneReport delete(String store, SnapshotName backup) {
        Result done =
                result("DELETE", path(store, backup.volume(), backup.snapshot()), Optional.empty());
        return new BackupPruneReport(
                backup.volume(), List.of(backup.snapshot()), done.bytes.orElse(0L));
    }

    private RelayMessages.BackupListing listing(String store, Optional<String> volume) {
        return api.readStore(
                RelayMessages.BACKUPS,
                new RelayMessages.BackupSelection(store, volume),
                RelayMessages.BackupListing.class);
    }

    private BackupsReport.Backup find(String store, String target) {
        return api.readStore(
                RelayMessages.FIND_BACKUP,
                new RelayMessages.BackupName(store, volume(target), name(target)),
                BackupsReport.Backup.class);
    }

    private static String volume(String target) {
        return SnapshotName.of(target).map(SnapshotName::volume).orElse(target);
    }

    private static Optional<String> name(String target) {
        return SnapshotName.of(target).map(SnapshotName::snapshot);
    }

    private static String path(String store, String volume, String backup) {
        return RelayClient.path("backup-stores", store, "volumes", volume, "backups", backup);
    }

    /** Starts a job, and returns it when it no longer runs. */
    private Job run(String method, String path, Optional<Record> body) {
        Job job = api.change(method, path, body, Job.class);
        String id = job.id;
        Polling polling = new Polling();
        try {
            while (job.state.equals("running")) {
                observer.running(id, job.progress);
                polling.pause();
                job =
                        Answers.retryWhileUnavailable(
                                () -> api.get(RelayClient.path("jobs", id), Job.class));
            }
            return job;
        } catch (StorageException e) {
            throw new StorageException(
                    e.code(),
                    "%s; job %s may still be running: see 'ashlar job list'"
                            .formatted(e.getMessage(), id),
                    e);
        } finally {
            observer.ended();
        }
    }

    /** Runs a job that must succeed. */
    private Result result(String method, String path, Optional<Record> body) {
        return result(run(method, path, body));
    }

    private Result result(Job job) {
        if (job.error.isPresent()) {
            throw new StorageException(
                    job.error.get().knownCode().orElse(ErrorCode.IO), job.error.get().detail());
        }
        Result result =
                job.result.orElseThrow(() ->
                        new StorageException(
                                ErrorCode.UNAVAILABLE,
                                "job %s was interrupted, because its API instance has stopped: repeat the command"
                                        .formatted(job.id)));
        result.warnings.forEach(warnings);
        return result;
    }

    /** Restores a backup to a new volume, and returns once that can be used. */
    public SourceStartReport restoreInstantly(
            String store, String target, Optional<String> to, VolumeSettings settings) {
        long startNanos = System.nanoTime();
        BackupsReport.Backup backup = find(store, target);
        String volume = to.orElse(backup.volume());
        var _ =
                result(
                        "POST",
                        path(store, backup.volume(), backup.name()) + "/restore",
                        Optional.of(new InstantRestore(volume, true, settings.byKey())));
        return SourceStartReport.since(startNanos, volume, backup.volume() + "@" + backup.name());
    }
}
