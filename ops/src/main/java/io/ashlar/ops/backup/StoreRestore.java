package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.RestorePlan;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Restores the volumes of a store that a cluster lacks, as after the loss of the original cluster.
 */
public final class StoreRestore {
    private StoreRestore() {}

    /**
     * Passes the planned backup of each missing volume to {@code restore}. A failure does not stop
     * the other volumes.
     *
     * @param prefix the start of the volumes' names
     * @param source the cluster whose backups to restore; required if the store has several
     * @param warnings returns the warnings of all restores
     */
    public static StoreRestoreReport run(
            ClusterAccess cluster,
            Backups backups,
            String prefix,
            Optional<String> source,
            Consumer<Backup> restore,
            Supplier<List<String>> warnings) {
        List<String> restored = new ArrayList<>();
        List<String> existing = new ArrayList<>();
        Map<String, String> failed = new TreeMap<>();
        RestorePlan plan = backups.planRestore(prefix, source, cluster.clusterId());
        for (String volume : plan.volumes()) {
            Optional<VolumeRow> found = cluster.findVolume(volume);
            try {
                if (found.flatMap(RewriteRow::describe).isPresent()) {
                    failed.put(
                            volume,
                            "its rewrite has not ended: run 'ashlar rewrite finish "
                                    + volume
                                    + "'");
                } else if (found.filter(row -> !isStarting(row)).isPresent()) {
                    requireNotBlank(plan, found.get());
                    existing.add(volume);
                } else {
                    Backup backup = plan.backupOf(volume);
                    restore.accept(backup);
                    restored.add(backup.fullName());
                }
            } catch (StorageException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                failed.put(volume, String.valueOf(e.getMessage()));
            }
        }
        if (restored.isEmpty() && existing.isEmpty() && failed.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "this store has no backup"
                            + (prefix.isEmpty()
                                    ? ""
                                    : " of a volume with the prefix '" + prefix + "'"));
        }
        return new StoreRestoreReport(restored, existing, failed, warnings.get());
    }

    /**
     * A restore that is killed just after it has created its volume leaves no rewrite. The volume
     * must not count as restored.
     */
    private static void requireNotBlank(RestorePlan plan, VolumeRow volume) {
        String name = volume.name();
        if (volume.lease().equals(Lease.NEVER) && volume.origin().isEmpty() && plan.hasData(name)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "the volume exists, but was never written: use 'ashlar backup restore %s --overwrite'"
                            .formatted(name));
        }
    }

    /**
     * Whether a restore was interrupted without leaving a rewrite. Repeating it completes the
     * volume, or fails.
     */
    private static boolean isStarting(VolumeRow volume) {
        return InstantRestore.isUnfinished(volume);
    }
}
