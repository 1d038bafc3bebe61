package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Compression;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.json.Json;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;

/**
 * Reads and writes the JSON documents under {@code _clusters/}, which are encoded like roots. Each
 * key has its own directory, because the volumes of an unregistered store can have different keys.
 */
final class ClusterObjects {
    private static final String TOP = "_clusters/";

    private final ObjectStore objects;
    private final Optional<BackupKey> key;
    private final PackForm form;

    ClusterObjects(ObjectStore objects, Optional<BackupKey> key, Compression compression) {
        this.objects = objects;
        this.key = key;
        this.form = new PackForm(compression, key);
    }

    boolean isEncrypted() {
        return key.isPresent();
    }

    /** Returns the prefix of the objects in a directory, such as that with a cluster's id. */
    String directory(String name) {
        return TOP + name + "/" + key.map(secret -> secret.checkValue(TOP)).orElse("plain") + "/";
    }

    List<String> list(String prefix) {
        return objects.list(prefix).stream().map(ObjectStore.Entry::name).toList();
    }

    /** Stores a document, and reads it back. */
    void write(String object, Object document) {
        key.ifPresent(BackupKey::requireSecret);
        objects.write(object, form.sealObject(object, Json.MAPPER.writeValueAsBytes(document)));
        form.openObject(object, objects.read(object));
    }

    /** Returns empty if the document is missing or damaged. */
    <T> Optional<T> read(String object, Class<T> type) {
        return VolumeStore.unlessDamaged(() -> {
            try {
                return Json.MAPPER.readValue(form.openObject(object, objects.read(object)), type);
            } catch (JacksonException _) { // its message may quote a secret
                throw new StorageException(ErrorCode.CORRUPT, object + " is damaged");
            }
        });
    }

    void deleteAll(List<String> names) {
        if (!names.isEmpty()) {
            objects.deleteAll(names);
        }
    }
}
