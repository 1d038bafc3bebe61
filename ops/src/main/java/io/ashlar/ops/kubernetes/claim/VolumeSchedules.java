package io.ashlar.ops.kubernetes.claim;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.NamedSnapshot;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Manages the labels and schedules that a volume has from its storage class. */
record VolumeSchedules(ClusterCalls cluster) {

    /** The period of the snapshot schedule that the volume's class has set. */
    private static final String SNAPSHOT_LABEL = ClaimName.LABEL_PREFIX + "snapshot-every";

    /**
     * Marks a volume whose class backs it up to the controller's store. The value is a hash of that
     * store's location, because more users can read labels than schedules.
     */
    private static final String STORE_LABEL = ClaimName.LABEL_PREFIX + "default-store";

    /**
     * Sets the labels first, because the first backup starts at once and records them. Every step
     * can be repeated.
     *
     * @throws CallFailure {@code UNAVAILABLE} whatever the cause. After any other status, the
     *     provisioner assumes that no volume exists, and would not delete it with its claim.
     */
    void set(String volume, Map<String, String> claimLabels, ClassSchedules schedules) {
        Map<String, String> labels = new HashMap<>(claimLabels);
        schedules
                .snapshots()
                .ifPresent(
                        plan -> labels.put(SNAPSHOT_LABEL, plan.recurrence().every().toString()));
        schedules
                .backups()
                .filter(_ -> !schedules.namesStore())
                .flatMap(ScheduleSettings::backup)
                .ifPresent(task -> labels.put(STORE_LABEL, hash(task.store())));
        try {
            if (!labels.isEmpty()) {
                cluster.submit(
                        new Command.SetLabels(volume, labels, Set.of(Restores.CLAIM_LABEL)),
                        Answer.Volume.class);
            }
            schedules.snapshots().ifPresent(plan -> schedule(volume, plan));
            schedules.backups().ifPresent(plan -> schedule(volume, plan));
        } catch (StorageException e) {
            throw new CallFailure(
                    Status.UNAVAILABLE,
                    "cannot set the labels and schedules of volume '%s': %s"
                            .formatted(volume, e.getMessage()));
        }
    }

    private void schedule(String volume, ScheduleSettings plan) {
        cluster.submit(
                new Command.SetSchedule(List.of(volume), plan, System.currentTimeMillis()),
                Answer.class);
    }

    private static String hash(String location) {
        return Sha256.ofText(location).substring(0, 16);
    }

    /**
     * Moves the backup schedule of a volume's class to the controller's store, if that has changed.
     * Restores read only that store. Every step can be repeated.
     */
    void followStore(VolumeRow volume, BackupStoreAccess configured) {
        String former = volume.labels().get(STORE_LABEL);
        if (former == null || former.equals(hash(configured.location()))) {
            return;
        }
        BackupStoreAccess store = new NamedStores(cluster).resolve(configured);
        String current = hash(store.location());
        if (former.equals(current)) {
            return;
        }
        List<JobRow> jobs =
                cluster.ask(new Query.ListJobs(List.of(volume.id())), Answer.Jobs.class).jobs();
        for (JobRow job : jobs) {
            if (job.volumes().size() == 1 && hash(job.task().store()).equals(former)) {
                copy(volume, job.task(), store);
                remove(new Command.RemoveJob(job.id()));
            }
        }
        cluster.submit(
                new Command.SetLabels(volume.name(), Map.of(STORE_LABEL, current), Set.of()),
                Answer.Volume.class);
    }

    /**
     * Merges with a schedule for the new store, so that neither retention prunes what the other
     * keeps.
     */
    private void copy(VolumeRow volume, BackupTask former, BackupStoreAccess store) {
        List<AppliedSchedule> all = cluster.schedulesOf(volume.id());
        Optional<AppliedSchedule> existing = toStore(all, store.location());
        if (existing.filter(AppliedSchedule::shared).isPresent()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "volume '%s' is already backed up to %s together with other volumes, and can have only one schedule for a store: remove one of the two with 'ashlar backup unschedule'"
                            .formatted(volume.name(), store.location()));
        }
        toStore(all, former.store())
                .map(row -> row.settings().withBackup(task -> store.task(task.keep())))
                .map(moved -> existing.map(other -> moved.merge(other.settings())).orElse(moved))
                .ifPresent(settings -> schedule(volume.name(), settings));
    }

    private static Optional<AppliedSchedule> toStore(List<AppliedSchedule> all, String store) {
        return all.stream()
                .filter(row ->
                        row.settings().backup().map(BackupTask::store).equals(Optional.of(store)))
                .findFirst();
    }

    /**
     * Removes the snapshot schedule of a volume's class, with its snapshots. No Kubernetes object
     * refers to them, so they would keep the deleted volume's data for ever.
     */
    void removeSnapshots(VolumeRow volume) {
        // The deletion of a published volume is refused.
        if (volume.publications().rows().isEmpty()) {
            snapshotSchedule(volume).ifPresent(id -> remove(new Command.RemoveSchedule(id, true)));
        }
    }

    /**
     * Whether a volume has a snapshot schedule from its class or former replication points, and no
     * other snapshots.
     */
    boolean ownsAllSnapshots(VolumeRow volume) {
        Optional<Long> schedule = snapshotSchedule(volume);
        List<SnapshotRow> snapshots =
                NamedSnapshot.ofVolume(cluster, volume.name()).stream()
                        .map(NamedSnapshot::row)
                        .toList();
        return (schedule.isPresent() || !snapshots.isEmpty())
                && snapshots.stream()
                        .allMatch(row ->
                                schedule.equals(Optional.of(row.schedule()))
                                        || ReplicationPoint.isNamedAsPoint(row.id(), row.name()));
    }

    private Optional<Long> snapshotSchedule(VolumeRow volume) {
        return Optional.ofNullable(volume.labels().get(SNAPSHOT_LABEL))
                .flatMap(period ->
                        cluster
                                .ask(new Query.ListSchedules(), Answer.Schedules.class)
                                .schedules()
                                .stream()
                                .filter(row ->
                                        row.volumes().equals(List.of(volume.id()))
                                                && row.every().toString().equals(period))
                                .map(ScheduleRow::id)
                                .findFirst());
    }

    private void remove(Command removal) {
        // After a conflict, a selector's schedule has replaced that of the class, and cannot be
        // removed.
        StorageException.ignoring(
                ErrorCode.CONFLICT, () -> cluster.submit(removal, Answer.Done.class));
    }
}
