package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;
import java.util.UUID;

/** Makes new volumes follow the cluster's encryption setting. */
public final class EncryptionRule {
    private EncryptionRule() {}

    public static EncryptionRow row(TablesView tables) {
        return tables.table(Schema.ENCRYPTION).get(EncryptionRow.KEY).orElse(EncryptionRow.NONE);
    }

    /** Returns the row without its sealed keys. */
    public static EncryptionRow shown(TablesView tables) {
        return row(tables).withEachKey(key -> key.withSealed(""));
    }

    /** Whether the setting forbids a new volume with this policy. */
    public static boolean forbids(TablesView tables, VolumePolicy policy) {
        return policy.key().isEmpty() && row(tables).required();
    }

    /**
     * Gives a volume that inherits no encrypted blocks a new key, if it has none although the
     * setting is on, or if the cluster has replaced the master key of the one that it has.
     *
     * @param request the random id of the request that creates the volume
     */
    public static VolumePolicy withKey(
            TablesView tables, LeaderView leader, UUID request, VolumePolicy policy) {
        EncryptionRow row = row(tables);
        boolean replaced =
                policy.key().stream()
                        .anyMatch(key ->
                                row.usedKeys().stream()
                                        .skip(1)
                                        .anyMatch(old -> old.id().sameKey(key.master())));
        if (!replaced && !forbids(tables, policy)) {
            return policy;
        }
        MasterId master =
                row.current()
                        .orElseThrow(() ->
                                Refusal.conflict(
                                        "encryption is on, but the cluster has no master key: run 'ashlar encryption import KIT' with its recovery kit"));
        return policy.withKey(
                Optional.of(WrappedKey.derived(master, request + " " + leader.clockMillis())));
    }
}
