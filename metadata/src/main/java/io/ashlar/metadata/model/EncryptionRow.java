package io.ashlar.metadata.model;

import io.ashlar.common.crypt.MasterId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The cluster's encryption setting, and its own master keys.
 *
 * @param required whether every new volume is encrypted
 * @param keys the master keys, newest first. Those before the current one wait until the servers
 *     have loaded them. Those after it are kept, because devices and exports may still need them
 * @param current the key for new volumes
 * @param version the number of changes so far
 */
public record EncryptionRow(
        boolean required, List<Key> keys, Optional<MasterId> current, long version) {

    /** The key of the table's only row. */
    public static final String KEY = "cluster";

    /** The row of a new cluster. */
    public static final EncryptionRow NONE =
            new EncryptionRow(false, List.of(), Optional.empty(), 0);

    /** The maximum number of keys, which bounds the size of a heartbeat. */
    public static final int MAX_KEYS = 1000;

    /**
     * One of the cluster's master keys.
     *
     * @param sealed the key, encrypted with the sealing key
     * @param createdMillis when it was generated, in ms since 1970; 0 if it was imported
     * @param confirmed whether it is in a recovery kit that exists outside the cluster
     */
    public record Key(MasterId id, String sealed, long createdMillis, boolean confirmed) {
        public Key withSealed(String text) {
            return new Key(id, text, createdMillis, confirmed);
        }

        public Key asConfirmed() {
            return new Key(id, sealed, createdMillis, true);
        }
    }

    /** The state of the recovery kit. */
    public enum Kit {
        /** The cluster has no master key. */
        UNNEEDED,
        UNCONFIRMED,
        /** The confirmed kit lacks a newer key. */
        OUTDATED,
        CONFIRMED
    }

    /** Copies the list. */
    public EncryptionRow {
        keys = List.copyOf(keys);
    }

    public Optional<Key> find(MasterId id) {
        return keys.stream().filter(key -> key.id.sameKey(id)).findFirst();
    }

    /** Returns the current key and the earlier ones, which may have wrapped volume keys. */
    public List<Key> usedKeys() {
        return keys.stream().dropWhile(key -> !current.equals(Optional.of(key.id))).toList();
    }

    public Kit kit() {
        if (keys.stream().allMatch(Key::confirmed)) {
            return keys.isEmpty() ? Kit.UNNEEDED : Kit.CONFIRMED;
        }
        return keys.stream().anyMatch(Key::confirmed) ? Kit.OUTDATED : Kit.UNCONFIRMED;
    }

    public EncryptionRow withRequired(boolean on) {
        return new EncryptionRow(on, keys, current, version);
    }

    public EncryptionRow withKeys(List<Key> next) {
        return new EncryptionRow(required, next, current, version);
    }

    public EncryptionRow withEachKey(UnaryOperator<Key> change) {
        return withKeys(keys.stream().map(change).toList());
    }

    /** Returns a copy whose newest key is the current one. */
    public EncryptionRow usingNewestKey() {
        return new EncryptionRow(required, keys, keys.stream().findFirst().map(Key::id), version);
    }

    /** Returns the row that is stored for this change. */
    public EncryptionRow next() {
        return new EncryptionRow(required, keys, current, version + 1);
    }
}
