package io.ashlar.ops.api.job;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The backup stores that an API instance offers, by name. */
public record OfferedStores(SortedMap<String, BackupStoreAccess> byName, Answer.NamedStores known) {

    /**
     * Returns the cluster's stores and the instance's own. If both have a name, the instance's
     * counts.
     */
    public static OfferedStores of(ApiSettings settings, ClusterAccess cluster) {
        Answer.NamedStores known = new StoreVerifications(cluster).list();
        List<StoreRow> registered = known.rows();
        SortedMap<String, BackupStoreAccess> all = new TreeMap<>();
        registered.forEach(row -> all.put(row.name(), BackupStoreAccess.of(row)));
        settings.stores()
                .forEach((name, location) ->
                        all.put(
                                name,
                                settings.backupKey().isPresent()
                                        ? new BackupStoreAccess(location, settings.backupKey())
                                        : NamedStores.resolve(registered, location)));
        return new OfferedStores(all, known);
    }

    public BackupStoreAccess named(String name) {
        return Optional.ofNullable(byName.get(name))
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "there is no backup store '%s'; the stores are %s"
                                        .formatted(name, byName.keySet())));
    }

    public Optional<String> nameAt(String location) {
        return byName.keySet().stream()
                .filter(name -> named(name).location().equals(location))
                .findFirst();
    }
}
