package io.ashlar.ops.backup.store;

import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.cluster.ClusterAccess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Looks up the backup stores that are registered in a cluster. */
public record NamedStores(ClusterAccess cluster) {

    /** Lists the stores, without their secrets. */
    public List<StoreRow> list() {
        return cluster.ask(new Query.ListStores(), Answer.NamedStores.class).rows();
    }

    /**
     * Returns the store that a user means by a name or a location. With a key file, it is always a
     * location.
     */
    public BackupStoreAccess resolve(BackupStoreAccess given) {
        if (given.keySource().isEmpty() && isName(given.location())) {
            return BackupStoreAccess.of(row(given.location()));
        }
        BackupStoreAccess store =
                given.keySource().isEmpty() ? resolve(list(), given.location()) : given;
        return new BackupStoreAccess(StoreLocation.of(store.location()), store.keySource());
    }

    /** Like {@link #resolve(BackupStoreAccess)}, without a key file and among these stores. */
    public static BackupStoreAccess resolve(List<StoreRow> stores, String word) {
        BackupStoreAccess unregistered = new BackupStoreAccess(word, "");
        if (stores.isEmpty()) {
            return unregistered;
        }
        String location = StoreLocation.of(word);
        Optional<StoreRow> named =
                stores.stream().filter(row -> row.name().equals(word)).findFirst();
        Optional<StoreRow> located =
                stores.stream().filter(row -> row.location().equals(location)).findFirst();
        if (isName(word)) {
            return BackupStoreAccess.of(named.or(() -> located).orElseThrow(() -> unknown(word)));
        }
        if (named.isPresent() && !named.equals(located)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'%s' is both a store and a directory: write %s for the store, or ./%s for the directory"
                            .formatted(word, named.get().location(), word));
        }
        return located.map(BackupStoreAccess::of).orElse(unregistered);
    }

    /** Whether a word has the form of a name, and is not a directory. */
    public static boolean isName(String word) {
        return ObjectNames.isValid(word) && !Files.isDirectory(Path.of(word));
    }

    /** Returns a store's row, with its sealed secrets. */
    public StoreRow row(String name) {
        return cluster.ask(new Query.ReadStore(name), Answer.NamedStores.class).rows().stream()
                .findFirst()
                .orElseThrow(() -> unknown(name));
    }

    /** Returns a store's settings and secrets. */
    public StoreDefinition definition(String name) {
        StoreRow row = row(name);
        if (row.sealed().isEmpty()) {
            StoreDefinition store = RecoveryKit.read(Path.of(row.kitFile()));
            if (!store.keyId().equals(row.keyId()) || !store.location().equals(row.location())) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "%s is not the recovery kit of store '%s'".formatted(row.kitFile(), name));
            }
            return store;
        }
        SealingKey key =
                cluster.sealingKey()
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.LOCKED,
                                        "store '%s' needs the cluster's %s in this process's TLS directory. A command can use --kit FILE instead"
                                                .formatted(name, SealingKey.FILE)));
        return RecoveryKit.decode(key.unseal(subject(name), row.sealed()));
    }

    /** Returns the row for a store. Without a sealing key, it refers to the kit for the secrets. */
    public StoreRow toRow(StoreDefinition store, Path kit) {
        Optional<String> sealed =
                cluster.sealingKey()
                        .map(key -> key.seal(subject(store.name()), RecoveryKit.encode(store)));
        return new StoreRow(
                store.name(),
                store.location(),
                store.keyId(),
                sealed.orElse(""),
                sealed.isPresent() ? "" : StoreLocation.absolute(kit),
                false,
                0,
                0);
    }

    private static String subject(String name) {
        return SealedSecret.Kind.STORE.subject(name);
    }

    /** Returns the error for a location that lacks the marker of its store. */
    public static StorageException unmarked(String name, String location) {
        String advice =
                location.contains("://")
                        ? "If the objects of a versioned bucket were deleted, recover them with 'ashlar store rewind --as-of TIME'."
                        : "A directory must be the same shared file system on all machines: is it mounted?";
        return new StorageException(
                ErrorCode.INVALID,
                "%s lacks the marker of store '%s'. %s If the store was emptied or replaced, run 'ashlar store set %s --mark'"
                        .formatted(location, name, advice, name));
    }

    private static StorageException unknown(String name) {
        return new StorageException(
                ErrorCode.NOT_FOUND,
                "there is no store '%s': see 'ashlar store list'".formatted(name));
    }
}
