package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.json.Json;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The content of the object {@code VOLUME/store.json} in a backup store: the format version, and a
 * check value that identifies the encryption key.
 */
record StoreLabel(int format, String keyCheck) {

    /** The label that this command would write. */
    static StoreLabel expected(VolumeStore store) {
        return new StoreLabel(
                Backup.FORMAT, store.key().map(key -> key.checkValue(store.volume())).orElse(""));
    }

    /**
     * Reads the label; empty if it is missing or damaged.
     *
     * @throws StorageException {@code WRONG_VERSION} if the format is unknown
     */
    static Optional<StoreLabel> read(VolumeStore store) {
        JsonNode label;
        try {
            label = Json.treeOrMissing(store.objects().read(store.label()));
        } catch (StorageException e) {
            if (VolumeStore.isDamage(e)) {
                return Optional.empty();
            }
            throw e;
        }
        int format = label.path("format").asInt(0);
        if (format > Backup.FORMAT) {
            store.suggestRewind();
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "the backups of '"
                            + store.volume()
                            + "' were made by a later version of ashlar");
        }
        return format > 0 && label.path("keyCheck").isString()
                ? Optional.of(new StoreLabel(format, label.path("keyCheck").asString("")))
                : Optional.empty();
    }

    /**
     * Whether a volume has a readable label with a key. Its faults must not fail another volume's
     * backup.
     */
    static boolean isEncrypted(ObjectStore objects, String volume) {
        try {
            return !Json.treeOrMissing(objects.read(VolumeStore.label(volume)))
                    .path("keyCheck")
                    .asString("")
                    .isEmpty();
        } catch (StorageException _) {
            return false;
        }
    }

    void write(VolumeStore store) {
        store.objects().write(store.label(), Json.MAPPER.writeValueAsBytes(this));
    }

    /** The error for a command whose key does not match this label. */
    StorageException mismatch(VolumeStore store) {
        String cause =
                keyCheck.isEmpty()
                        ? "are not encrypted: leave --key out"
                        : store.key()
                                .map(key -> "have another key" + key.hint())
                                .orElse("are encrypted: add --key FILE");
        return new StorageException(
                ErrorCode.INVALID, "the backups of '%s' %s".formatted(store.volume(), cause));
    }
}
