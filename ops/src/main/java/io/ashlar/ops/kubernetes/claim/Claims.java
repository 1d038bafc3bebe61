package io.ashlar.ops.kubernetes.claim;

import csi.v1.Csi.CreateVolumeRequest;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.NamedSnapshot;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.volume.RecoverableVolumes;
import io.ashlar.ops.volume.VolumeDeletion;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of CreateVolume and DeleteVolume that depend on the volume's claim and storage class:
 * the restore of a backup, labels and schedules. Callers hold the volume's lock.
 */
public record Claims(
        ClusterCalls cluster,
        Optional<Kubernetes> kubernetes,
        Optional<BackupStoreAccess> store,
        Set<String> allowedRestores,
        Restores restores,
        EarlierBackups earlier) {

    private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

    /** The provisioner adds these parameters if it runs with {@code --extra-create-metadata}. */
    private static final String NAMESPACE = "csi.storage.k8s.io/pvc/namespace";

    private static final String NAME = "csi.storage.k8s.io/pvc/name";

    /** The owner of the temporary claim that Velero's data mover fills. */
    private static final String VELERO_DOWNLOAD = "DataDownload";

    /** The owner of the claim of an ephemeral volume, which is meant to start empty. */
    private static final String EPHEMERAL_OWNER = "Pod";

    /**
     * What remains to be done after {@link #prepare}.
     *
     * @param restoredFrom the backup that the volume must contain
     * @param completion the step to run once the volume exists
     */
    public record Prepared(Optional<RestoreSource> restoredFrom, Runnable completion) {}

    /** Checks the class's schedules, and restores the volume if its claim asks for that. */
    public Prepared prepare(String volume, CreateVolumeRequest wanted) {
        ClassSchedules planned =
                ClassSchedules.of(wanted.getParametersMap(), store, () -> new NamedStores(cluster));
        Optional<ClaimName> name = claimName(wanted.getParametersMap());
        Optional<Kubernetes.Claim> claim =
                name.flatMap(given -> kubernetes.flatMap(api -> api.claimOf(volume, given)));
        Optional<RestoreSource> source = claim.flatMap(found -> sourceOf(volume, found, wanted));
        if (source.isPresent()) {
            earlier.forget(volume);
            restore(volume, name.orElseThrow(), source.get(), planned, wanted);
        } else {
            restores.discard(volume); // the claim may have been deleted
            claim.filter(found -> wouldStartEmptyUnasked(volume, found, wanted))
                    .ifPresentOrElse(
                            found -> requireNoBackup(volume, found, planned),
                            () -> earlier.forget(volume));
        }
        if (kubernetes.isPresent() && claim.isEmpty()) {
            requireExisting(volume, name);
            return new Prepared(source, () -> {}); // it must not be backed up as that claim
        }
        String storageClass = claim.map(Kubernetes.Claim::storageClass).orElse("");
        Map<String, String> labels = name.map(known -> known.labels(storageClass)).orElse(Map.of());
        return new Prepared(source, () -> schedules().set(volume, labels, planned));
    }

    private boolean wouldStartEmptyUnasked(
            String volume, Kubernetes.Claim claim, CreateVolumeRequest wanted) {
        return !wanted.hasVolumeContentSource()
                && !claim.ownerKinds().contains(VELERO_DOWNLOAD)
                && !claim.ownerKinds().contains(EPHEMERAL_OWNER)
                && !"true".equals(claim.annotations().get(RestoreSource.START_EMPTY))
                && cluster.findVolume(volume).isEmpty();
    }

    /**
     * A manifest that is applied again after a loss must not start its application without its
     * data. An unreadable store stops only the claims whose class makes backups.
     */
    private void requireNoBackup(String volume, Kubernetes.Claim claim, ClassSchedules planned) {
        Optional<Backup> found;
        try {
            found =
                    planned.store()
                            .map(new NamedStores(cluster)::resolve)
                            .flatMap(from -> earlier.newest(volume, claim.name(), from));
        } catch (StorageException e) {
            String message =
                    "cannot find out whether claim '%s' has backups: %s"
                            .formatted(claim.name(), e.getMessage());
            if (planned.backups().isEmpty()) {
                warn(claim, "BackupsUnknown", message + ". It gets an empty volume");
                return;
            }
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "%s. Correct that, or annotate the claim with %s=true for an empty volume"
                            .formatted(message, RestoreSource.START_EMPTY));
        }
        if (found.isPresent()) {
            throw new CallFailure(
                    Status.FAILED_PRECONDITION,
                    "claim '%s' has a backup from an earlier volume. Annotate the claim with %s=%s@%s to restore it, or with %s=true for an empty volume"
                            .formatted(
                                    claim.name(),
                                    RestoreSource.ANNOTATION,
                                    claim.name().name(),
                                    found.get().name(),
                                    RestoreSource.START_EMPTY));
        }
    }

    /**
     * Falls back to a restore that has begun, because {@code kubectl apply} can remove the
     * annotation.
     */
    private Optional<RestoreSource> sourceOf(
            String volume, Kubernetes.Claim claim, CreateVolumeRequest wanted) {
        if (wanted.hasVolumeContentSource() || claim.ownerKinds().contains(VELERO_DOWNLOAD)) {
            warnOfIgnoredAnnotation(claim);
            return Optional.empty();
        }
        return RestoreSource.of(claim, allowedRestores)
                .or(() ->
                        restores.sourceOf(volume)
                                .map(text ->
                                        RestoreSource.parse(
                                                text, claim.name().namespace(), allowedRestores)));
    }

    /** Backup tools copy the annotation of a claim that was once restored, and bring newer data. */
    private void warnOfIgnoredAnnotation(Kubernetes.Claim claim) {
        if (claim.annotations().containsKey(RestoreSource.ANNOTATION)) {
            String message =
                    "the annotation '%s' is ignored, because the claim gets its content from its dataSource or from Velero"
                            .formatted(RestoreSource.ANNOTATION);
            warn(claim, "RestoreIgnored", message);
        }
    }

    private void warn(Kubernetes.Claim claim, String reason, String message) {
        try {
            kubernetes.ifPresent(api -> api.warn(claim, reason, message));
        } catch (StorageException e) {
            LOG.warn("claim '{}': {} (no event: {})", claim.name(), message, e.getMessage());
        }
    }

    private Optional<ClaimName> claimName(Map<String, String> parameters) {
        String namespace = parameters.get(NAMESPACE);
        String name = parameters.get(NAME);
        if (namespace != null && name != null) {
            return Optional.of(new ClaimName(namespace, name));
        }
        if (kubernetes.isPresent()) {
            throw Requests.invalid(
                    "the call names no claim: run csi-provisioner with --extra-create-metadata");
        }
        return Optional.empty();
    }

    /**
     * The provisioner repeats an unfinished call after its claim was deleted. It then deletes a
     * volume that the call returns.
     */
    private void requireExisting(String volume, Optional<ClaimName> claim) {
        if (cluster.findVolume(volume).isEmpty()) {
            throw new CallFailure(
                    Status.NOT_FOUND,
                    "claim '%s' of volume '%s' no longer exists"
                            .formatted(claim.orElseThrow(), volume));
        }
    }

    private void restore(
            String volume,
            ClaimName claim,
            RestoreSource source,
            ClassSchedules planned,
            CreateVolumeRequest wanted) {
        BackupStoreAccess from =
                planned.store()
                        .map(new NamedStores(cluster)::resolve)
                        .orElseThrow(() ->
                                new CallFailure(
                                        Status.FAILED_PRECONDITION,
                                        "cannot restore '%s': %s"
                                                .formatted(source, ClassSchedules.NO_STORE)));
        StorageClass given = StorageClass.of(wanted);
        // The volume of an abandoned restore must stay deletable.
        VolumeSettings settings =
                VolumeSettings.of(given.policy())
                        .with(given.settings())
                        .only(setting -> setting != VolumeSetting.DELETE_PROTECTION);
        restores.restore(
                new Restores.Request(
                        volume,
                        claim,
                        source,
                        from,
                        Sizes.of(wanted),
                        settings,
                        given.encrypted(),
                        given.restoresInstantly()));
    }

    /** Stops the restore of a volume that is to be deleted. */
    public void cancelRestore(String volume) {
        restores.discard(volume);
    }

    /**
     * Deletes a volume, the scheduled snapshots of its class, and the points that its promotions
     * have left, to which no Kubernetes object refers. Other snapshots stay in use.
     */
    public void delete(String volume) {
        Optional<VolumeRow> found = cluster.findVolume(volume);
        if (found.isPresent()
                && new RecoverableVolumes(cluster).settings().undeletePeriod().isPresent()
                && schedules().ownsAllSnapshots(found.get())) {
            // In one step, so that an undelete brings back the schedule and its snapshots.
            Command.DeleteVolume whole =
                    new Command.DeleteVolume(volume, /* force= */ false, /* snapshots= */ true)
                            .expecting(found.get().id());
            new VolumeDeletion(cluster, cluster::tls).run(whole, LOG::warn);
        } else {
            List<SnapshotName> points =
                    NamedSnapshot.ofVolume(cluster, volume).stream()
                            .map(NamedSnapshot::row)
                            .filter(row -> ReplicationPoint.isNamedAsPoint(row.id(), row.name()))
                            .map(row -> new SnapshotName(volume, row.name()))
                            .toList();
            found.ifPresent(schedules()::removeSnapshots);
            cluster.delete(volume);
            points.forEach(cluster::delete);
        }
    }

    private VolumeSchedules schedules() {
        return new VolumeSchedules(cluster);
    }
}
