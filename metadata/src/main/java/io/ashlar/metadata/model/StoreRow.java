package io.ashlar.metadata.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A backup store that is registered under a name. Its settings and secrets are in {@code sealed},
 * or, in a cluster without a sealing key, in the file {@code kitFile}.
 *
 * @param location a directory or {@code s3://BUCKET/PREFIX}, which no other row has
 * @param keyId identifies the store's key without revealing it; empty if the store has none
 * @param kitConfirmed whether the current recovery kit is known to exist outside the cluster
 * @param keySetMillis when the cluster got the key, in ms since 1970; 0 if there is none, or if
 *     that was before cluster version 0.4.0
 * @param credentialsSetMillis the same for the current credentials of a bucket
 */
public record StoreRow(
        String name,
        String location,
        String keyId,
        String sealed,
        String kitFile,
        boolean kitConfirmed,
        long keySetMillis,
        long credentialsSetMillis) {
    public static final int MAX_STORES = 64;

    public boolean encrypted() {
        return !keyId.isEmpty();
    }

    /** Returns the row as lists show it. */
    public StoreRow withoutSecrets() {
        return withSealed("");
    }

    public StoreRow withSealed(String other) {
        return new StoreRow(
                name,
                location,
                keyId,
                other,
                kitFile,
                kitConfirmed,
                keySetMillis,
                credentialsSetMillis);
    }

    public StoreRow withKitConfirmed(boolean confirmed) {
        return new StoreRow(
                name,
                location,
                keyId,
                sealed,
                kitFile,
                confirmed,
                keySetMillis,
                credentialsSetMillis);
    }

    public StoreRow withSetMillis(long key, long credentials) {
        return new StoreRow(name, location, keyId, sealed, kitFile, kitConfirmed, key, credentials);
    }

    /** Whether the row has a value that needs cluster version 0.4.0. */
    public boolean hasNewFields() {
        return kitConfirmed || keySetMillis != 0 || credentialsSetMillis != 0;
    }

    /**
     * Returns why this row does not fit the registered ones, or the tasks of the schedules. A
     * store's key and location never change.
     */
    public Optional<String> conflictWith(List<StoreRow> registered, Stream<BackupTask> tasks) {
        if (encrypted()
                && tasks.anyMatch(
                        task -> task.store().equals(location) && task.keyFile().isEmpty())) {
            return Optional.of(
                    "a schedule sends unencrypted backups to %s: remove it with 'ashlar backup unschedule', or choose another location"
                            .formatted(location));
        }
        for (StoreRow other : registered) {
            boolean sameName = other.name().equals(name);
            if (sameName != other.location().equals(location)) {
                return Optional.of(
                        "store '%s' is already registered at %s"
                                .formatted(other.name(), other.location()));
            }
            if (sameName) {
                return other.keyId().equals(keyId)
                        ? Optional.empty()
                        : Optional.of(
                                "the key of store '%s' cannot be changed: add another store"
                                        .formatted(name));
            }
        }
        return registered.size() < MAX_STORES
                ? Optional.empty()
                : Optional.of("a cluster has at most " + MAX_STORES + " stores");
    }

    @Override
    public String toString() {
        return "store " + name + " at " + location;
    }
}
