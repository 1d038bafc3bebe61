package io.ashlar.ops.backup.store;

import io.ashlar.common.value.Copy;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * What a restore must know of a cluster besides its backups. It contains nothing that changes by
 * itself, so that it is stored only after a user has changed something. The names of all components
 * are part of the store's format.
 *
 * @param replicationGroups their names. A restore only reports them
 */
public record ClusterRecord(
        Settings settings,
        List<Volume> volumes,
        List<Schedule> schedules,
        List<Selector> selectors,
        List<Tenant> tenants,
        List<Receiver> receivers,
        List<String> replicationGroups) {

    /**
     * The cluster-wide settings.
     *
     * @param undeleteSeconds 0 if a deletion is final
     */
    public record Settings(
            long copyBytesPerSecond,
            long repairAfterSeconds,
            long undeleteSeconds,
            boolean deleteSnapshotsForSpace) {}

    /**
     * A volume that is not deleted.
     *
     * @param identity the text of its {@code DiskIdentity}
     * @param settings the values by the key of their {@code VolumeSetting}
     * @param labels those of its users
     * @param replica whether another cluster was its primary
     * @param backedUp whether the cluster knows of a backup of it, in any store
     */
    public record Volume(
            long id,
            String name,
            String identity,
            Map<String, String> settings,
            Map<String, String> labels,
            boolean replica,
            boolean backedUp) {}

    /** A schedule of the volumes with these ids. */
    public record Schedule(List<Long> volumes, SavedVolume.Schedule settings) {}

    /** A selector for the volumes with these labels. */
    public record Selector(Map<String, String> labels, SavedVolume.Schedule settings) {}

    /**
     * An API token that has a prefix or a quota.
     *
     * @param hash empty if it is withheld
     * @param expiresAtMillis 0 if its use renews it
     */
    public record Tenant(
            String name,
            String hash,
            Role role,
            String prefix,
            Quota quota,
            StorageQuota storage,
            long lifetimeMillis,
            long expiresAtMillis) {

        Tenant withoutSecret() {
            return Copy.of(Tenant.class, this).with(Tenant::hash, "").build();
        }

        private Tenant ifAmong(List<Tenant> current) {
            return current.stream()
                    .filter(other -> other.hash.equals(hash) && other.name.equals(name))
                    .findAny()
                    .map(other ->
                            Copy.of(Tenant.class, this)
                                    .with(Tenant::expiresAtMillis, other.expiresAtMillis)
                                    .build())
                    .orElseGet(this::withoutSecret);
        }
    }

    /**
     * A receiver of notifications.
     *
     * @param settings its address and secrets; empty if they are withheld
     */
    public record Receiver(String name, String kind, String target, String settings) {

        Receiver withoutSecret() {
            return new Receiver(name, kind, target, "");
        }

        @Override
        public String toString() {
            return "receiver " + name;
        }
    }

    /**
     * Returns the part that a store without a key may hold, and that is believed of such a store.
     */
    ClusterRecord withoutSecrets() {
        return withTenants(tenants.stream().map(Tenant::withoutSecret).toList())
                .copy()
                .with(
                        ClusterRecord::receivers,
                        receivers.stream().map(Receiver::withoutSecret).toList())
                .build();
    }

    /**
     * Takes the settings of receivers that this process could not unseal from an earlier record.
     */
    ClusterRecord completedBy(ClusterRecord earlier) {
        List<Receiver> all = new ArrayList<>(receivers);
        for (Receiver known : earlier.receivers) {
            Collections.replaceAll(all, known.withoutSecret(), known);
        }
        return copy().with(ClusterRecord::receivers, List.copyOf(all)).build();
    }

    /**
     * Withholds the tokens that are not among these, because they may have been revoked. The others
     * get their current expiry.
     */
    ClusterRecord withValid(List<Tenant> current) {
        return withTenants(tenants.stream().map(each -> each.ifAmong(current)).toList());
    }

    private ClusterRecord withTenants(List<Tenant> others) {
        return copy().with(ClusterRecord::tenants, others).build();
    }

    private Copy<ClusterRecord> copy() {
        return Copy.of(ClusterRecord.class, this);
    }
}
