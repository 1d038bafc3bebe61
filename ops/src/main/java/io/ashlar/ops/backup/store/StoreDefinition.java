package io.ashlar.ops.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.BucketSettings;
import java.util.List;
import java.util.Optional;

/**
 * All that is needed to use a named backup store.
 *
 * @param key the line that a key file would have; empty if the store is not encrypted
 */
public record StoreDefinition(String name, String location, String key, BucketSettings bucket) {
    /** Identifies the key without revealing it; empty if there is none. */
    public String keyId() {
        return backupKey().map(BackupKey::id).orElse("");
    }

    public boolean isDirectory() {
        return !location.contains("://");
    }

    public StoreDefinition with(BucketSettings other) {
        return new StoreDefinition(name, location, key, other);
    }

    /**
     * Asks a bucket how it protects the backups, and tests that its locks can be extended; empty
     * for a directory.
     */
    public Optional<String> describeProtection() {
        if (isDirectory()) {
            return Optional.empty();
        }
        try (Backups backups = Backups.open(this, /* uncached= */ true)) {
            return Optional.of(backups.extendLocks(List.of()).description());
        } catch (StorageException e) {
            return Optional.of("incomplete: " + e.getMessage());
        }
    }

    Optional<BackupKey> backupKey() {
        return key.isEmpty() ? Optional.empty() : Optional.of(new BackupKey(key.getBytes(UTF_8)));
    }

    @Override
    public String toString() {
        return "store " + name + " at " + location;
    }
}
