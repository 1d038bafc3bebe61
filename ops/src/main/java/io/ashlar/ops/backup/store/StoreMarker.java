package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.util.List;
import java.util.Optional;

/**
 * The empty object {@code _store-KEYID}, which marks a registered store. It keeps out backups that
 * the recovery kit could not restore. It also tells the store from another directory at the same
 * path, such as a local one on another machine.
 */
public final class StoreMarker {
    private static final String PREFIX = "_store-";

    private final ObjectStore objects;
    private final String name;

    StoreMarker(ObjectStore objects, Optional<BackupKey> key) {
        this.objects = objects;
        this.name = PREFIX + key.map(BackupKey::id).orElse("plain");
    }

    private List<String> all() {
        return objects.list(PREFIX).stream().map(ObjectStore.Entry::name).toList();
    }

    public boolean exists() {
        return all().contains(name);
    }

    public void write() {
        objects.write(name, new byte[0]);
    }

    /** Fails if the store is marked, but not for this key. */
    void requireNoOther() {
        List<String> markers = all();
        if (!markers.isEmpty() && !markers.contains(name)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "this store was registered with another key setting, as its object %s shows: use --store NAME, or --kit FILE with its recovery kit"
                            .formatted(markers.getFirst()));
        }
    }
}
