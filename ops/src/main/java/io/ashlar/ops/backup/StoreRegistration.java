package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.backup.store.StoreDefinition;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.cluster.ClusterAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Registers backup stores and changes their settings. Every step can be repeated. */
public final class StoreRegistration {
    private final ClusterAccess cluster;
    private final NamedStores stores;
    private final Consumer<String> warnings;

    public StoreRegistration(ClusterAccess cluster, Consumer<String> warnings) {
        this.cluster = cluster;
        this.stores = new NamedStores(cluster);
        this.warnings = warnings;
    }

    /**
     * Returns what an earlier attempt to add this store has registered, or has written to the kit.
     */
    public Optional<StoreDefinition> earlier(String name, String location, Path kit) {
        if (stores.list().stream()
                .anyMatch(row -> row.name().equals(name) && row.location().equals(location))) {
            return Optional.of(stores.definition(name));
        }
        return Optional.of(kit)
                .filter(Files::isRegularFile)
                .map(RecoveryKit::read)
                .filter(store -> store.name().equals(name) && store.location().equals(location));
    }

    /** Whether a store can be read with its settings. */
    public static boolean answers(StoreDefinition store) {
        try (Backups backups = Backups.open(store, /* uncached= */ true)) {
            var _ = backups.marker().exists();
            return true;
        } catch (StorageException _) {
            return false;
        }
    }

    /** Warns if the location of a store from a recovery kit shows no sign of that store. */
    public void warnIfEmpty(StoreDefinition store) {
        try (Backups backups = Backups.open(store, /* uncached= */ true)) {
            if (!backups.marker().exists() && backups.volumes().isEmpty()) {
                warnings.accept(
                        "%s has no backups, and becomes a new store. If you expected backups, check the location, and that its disk is mounted"
                                .formatted(store.location()));
            }
        }
    }

    /**
     * Checks a store, and registers it.
     *
     * @param kit the path of the recovery kit
     * @param saveKit whether to write the kit; otherwise the definition was read from it
     * @param mark whether a store that is already registered may lack its marker
     * @param kitConfirmed whether this kit is known to exist outside the cluster
     */
    public StoreRow register(
            StoreDefinition store, Path kit, boolean saveKit, boolean mark, boolean kitConfirmed) {
        StoreRow row = dated(stores.toRow(store, kit).withKitConfirmed(kitConfirmed), store);
        if (!saveKit && row.sealed().isEmpty() && !Files.isRegularFile(kit)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "without a sealing key, the kit must be a regular file: add --save-kit FILE");
        }
        boolean registered = checkReplacement(row);
        try (Backups backups = Backups.open(store, /* uncached= */ true)) {
            backups.check();
            boolean marked = backups.marker().exists();
            if (registered && !marked && !mark) {
                throw NamedStores.unmarked(store.name(), store.location());
            }
            // 1. The key is durable in the kit. 2. The store demands it. 3. The cluster uses it.
            if (saveKit) {
                writeKit(kit, store);
            }
            if (!marked) {
                backups.marker().write();
            }
        }
        cluster.submit(new Command.SetStore(row), Answer.Done.class);
        if (row.sealed().isEmpty()) {
            warnings.accept(
                    "there is no sealing key, so the cluster does not store the secrets: keep %s at that path, readable for every runner and API instance"
                            .formatted(row.kitFile()));
        }
        return row;
    }

    /** Writes a recovery kit, which gives out the store's secrets. */
    public void writeKit(Path file, StoreDefinition store) {
        new Audit("store.kit", store.name(), "file=" + StoreLocation.absolute(file))
                .record(cluster);
        RecoveryKit.write(file, store);
    }

    /** Adds the times at which the secrets were set. Those that have not changed keep theirs. */
    private StoreRow dated(StoreRow row, StoreDefinition store) {
        Answer.NamedStores all = cluster.ask(new Query.ListStores(), Answer.NamedStores.class);
        Optional<StoreRow> known =
                all.rows().stream().filter(other -> other.name().equals(row.name())).findAny();
        long key = known.map(StoreRow::keySetMillis).orElse(all.nowMillis());
        long credentials =
                known.filter(_ -> !replacesCredentials(store))
                        .map(StoreRow::credentialsSetMillis)
                        .orElse(all.nowMillis());
        return row.withSetMillis(
                row.encrypted() ? key : 0, store.bucket().secretKey().isEmpty() ? 0 : credentials);
    }

    private boolean replacesCredentials(StoreDefinition store) {
        try {
            return !stores.definition(store.name())
                    .bucket()
                    .secretKey()
                    .equals(store.bucket().secretKey());
        } catch (StorageException _) {
            return false; // the cluster has lost the secrets, which makes them no younger
        }
    }

    /**
     * Whether the kit of a store that is being added is known to exist outside the cluster. That is
     * so if the cluster learns of the store from it, or if a repeated command changes nothing.
     */
    public boolean isKitConfirmed(StoreDefinition store, boolean fromKit) {
        Optional<StoreRow> known =
                stores.list().stream().filter(row -> row.name().equals(store.name())).findAny();
        if (known.isEmpty()) {
            return fromKit
                    && cluster.ask(new Query.ShowVersions(), Answer.Versions.class)
                            .clusterVersion()
                            .isAtLeast(ClusterVersion.V0_4_0);
        }
        try {
            return known.get().kitConfirmed() && stores.definition(store.name()).equals(store);
        } catch (StorageException _) {
            return fromKit; // the cluster has lost the secrets, and gets them back
        }
    }

    /** Records that the operator has a copy of a store's kit outside the cluster. */
    public void confirmKit(String name) {
        cluster.submit(
                new Command.SetStore(stores.row(name).withKitConfirmed(true)), Answer.Done.class);
    }

    /**
     * Refuses early what the metadata group would refuse, and returns whether the store is
     * registered.
     */
    private boolean checkReplacement(StoreRow row) {
        List<StoreRow> all = cluster.ask(new Query.ListStores(), Answer.NamedStores.class).rows();
        List<BackupTask> tasks =
                cluster.ask(new Query.ListJobs(List.of()), Answer.Jobs.class).jobs().stream()
                        .map(JobRow::task)
                        .toList();
        row.conflictWith(all, tasks.stream())
                .ifPresent(reason -> {
                    throw new StorageException(ErrorCode.CONFLICT, reason);
                });
        return all.stream().anyMatch(other -> other.name().equals(row.name()));
    }

    /**
     * Removes a store from the cluster. Its backups stay.
     *
     * @param kit proves that the key is not lost with the row
     */
    public void remove(String name, Optional<Path> kit, boolean force) {
        StoreRow row = stores.row(name);
        if (row.encrypted() && kit.isEmpty() && !force) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "without the key of store '%s', its backups cannot be restored: add --kit FILE to show that you have its recovery kit, or --force"
                            .formatted(name));
        }
        String keyId = kit.map(RecoveryKit::read).map(StoreDefinition::keyId).orElse(row.keyId());
        cluster.submit(new Command.RemoveStore(name, keyId), Answer.Done.class);
    }
}
