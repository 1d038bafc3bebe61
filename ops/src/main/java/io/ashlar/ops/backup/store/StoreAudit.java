package io.ashlar.ops.backup.store;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Records actions on stores in the audit log, before they are done. If the cluster has supplied the
 * secrets of one of the stores, an action that cannot be recorded fails. A recovery kit or a key
 * file must also work while the cluster is down, so a failure is then only a warning.
 */
public final class StoreAudit {

    private final ClusterAccess cluster;
    private final List<BackupStoreAccess> stores;
    private volatile boolean failed;

    public StoreAudit(ClusterAccess cluster, BackupStoreAccess... stores) {
        this.cluster = cluster;
        this.stores = List.of(stores);
    }

    /** Records an action. Its detail begins with the stores. */
    public void record(String action, String subject, String detail, Consumer<String> warnings) {
        String names = stores.stream().map(StoreAudit::name).collect(Collectors.joining(" to="));
        Audit audit = new Audit(action, subject, ("store=" + names + " " + detail).strip());
        if (stores.stream().anyMatch(store -> StoreReference.name(store.keySource()).isPresent())) {
            audit.record(cluster);
        } else if (!failed && cluster.isConfigured()) {
            try {
                audit.record(cluster);
            } catch (StorageException e) {
                failed = true; // so that a pruning waits for the cluster only once
                warnings.accept("the audit log has no record of this command: " + e.getMessage());
            }
        }
    }

    private static String name(BackupStoreAccess store) {
        return StoreReference.name(store.keySource())
                .or(() -> StoreLocation.ifRecordable(store.location()))
                .orElse("unknown");
    }
}
