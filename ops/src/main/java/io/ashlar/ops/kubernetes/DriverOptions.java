package io.ashlar.ops.kubernetes;

import io.ashlar.common.config.Period;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.node.NodeKey;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/**
 * The driver's options for claims, backups, shares, trims and host keys.
 *
 * @param kubernetes the API server from which the controller reads claims
 * @param store the backup store of classes that name none, and the key of all stores
 * @param allowedRestores the permitted restores between namespaces, each as {@code FROM:TO}
 * @param restoreWait how long CreateVolume waits for a restore before it reports its progress
 * @param trimEvery the interval at which the node trims mounted file systems
 * @param shares present if the controller runs NFS servers; it needs {@code kubernetes}
 */
public record DriverOptions(
        Optional<Api> kubernetes,
        Optional<BackupStoreAccess> store,
        Set<String> allowedRestores,
        Duration restoreWait,
        Optional<Period> trimEvery,
        NodeKey.Mode nvmeAuth,
        Optional<ShareOptions> shares) {

    /**
     * It is below the default timeout of csi-provisioner, so that the progress reaches the claim.
     */
    public static final Duration RESTORE_WAIT = Duration.ofSeconds(8);

    /**
     * The namespace and the pod template of the NFS servers.
     *
     * @param trustedNetwork whether the operator accepts that they admit clients by address
     */
    public record ShareOptions(String namespace, ObjectNode podTemplate, boolean trustedNetwork) {}
}
