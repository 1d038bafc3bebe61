package io.ashlar.ops.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.objects.ObjectStore;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;

/** Checks of a whole store, before it is registered or receives a new volume. */
final class StoreChecks {
    /** The maximum number of volumes whose labels are read in the search for an encrypted one. */
    private static final int MAX_LABELS = 64;

    private StoreChecks() {}

    /** Writes, reads, lists and deletes an object, as backups do. */
    static void probe(ObjectStore objects) {
        String name = "_probe-" + UUID.randomUUID();
        byte[] content = name.getBytes(UTF_8);
        objects.write(name, content);
        try {
            require(
                    Arrays.equals(
                            objects.read(name, 1, content.length - 1),
                            Arrays.copyOfRange(content, 1, content.length)),
                    "returns other data than was written");
            require(!objects.list(name).isEmpty(), "does not list a new object");
        } finally {
            objects.delete(name);
        }
        require(objects.list(name).isEmpty(), "still lists a deleted object");
    }

    /** Fails if two locations, such as a directory and a link to it, are one store. */
    static void requireDifferent(ObjectStore source, ObjectStore target) {
        String name = "_probe-" + UUID.randomUUID();
        target.write(name, new byte[0]);
        try {
            if (!source.list(name).isEmpty()) {
                throw StorageException.invalid("the source and the target are the same store");
            }
        } finally {
            target.delete(name);
        }
    }

    private static void require(boolean condition, String fault) {
        if (!condition) {
            throw new StorageException(ErrorCode.IO, "the store " + fault);
        }
    }

    /** Fails unless the key fits the backups of a volume. */
    static void requireKey(VolumeStore store) {
        Optional<StoreLabel> label = StoreLabel.read(store);
        if (label.isEmpty()) {
            Roots _ = Roots.read(store);
        } else if (!label.get().keyCheck().equals(StoreLabel.expected(store).keyCheck())) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the store has backups of '%s' %s, or choose another location"
                            .formatted(
                                    store.volume(),
                                    label.get().keyCheck().isEmpty()
                                            ? "that are not encrypted: add --no-key"
                                            : "with another key: give that with --key FILE or --kit FILE"));
        }
    }

    /**
     * Checks the key before the first backup of a volume. In a store that is not registered, each
     * volume may have its own key or none, so a missing key causes only a warning.
     */
    static void beforeFirstBackup(VolumeStore store) {
        new StoreMarker(store.objects(), store.key()).requireNoOther();
        if (store.key().isEmpty()) {
            store.objects().someDirectories(MAX_LABELS).stream()
                    .filter(ObjectNames::isValid)
                    .filter(other -> StoreLabel.isEncrypted(store.objects(), other))
                    .findFirst()
                    .ifPresent(_ ->
                            store.warn(
                                    "the backups of '%s' are NOT encrypted, although other backups in this store are. If the key was forgotten, delete the store's directory '%s', and back up again with --key FILE"
                                            .formatted(store.volume(), store.volume())));
        }
    }
}
