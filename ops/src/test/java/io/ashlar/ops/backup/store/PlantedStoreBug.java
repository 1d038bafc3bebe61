package io.ashlar.ops.backup.store;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.backup.store.StoreScenario.History;
import io.ashlar.ops.backup.store.StoreScenario.Operation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Bugs that the fault enumeration must find. Each takes one safeguard away by changing what a
 * command sees of the store, so the product has no switches for them.
 */
enum PlantedStoreBug {
    /** As on a server that ignores a conditional write. */
    LOCK_EXCLUDES_NO_COMMAND,
    LOCK_IS_NOT_CHECKED_AGAIN,
    ROOT_IS_REPLACED_WITHOUT_A_PENDING_COPY,
    ACKNOWLEDGED_PACKS_ARE_NOT_LISTED,
    DAMAGE_MARKERS_ARE_IGNORED,
    BACKUPS_ARE_LISTED_ONLY_ONCE,
    PACKS_ARE_DELETED_WHEN_THE_ROOT_FAILS,
    HOLDS_ARE_NOT_LISTED_AFTER_THE_DELETION_MARKER,
    DELETION_MARKERS_ARE_IGNORED,
    ACKNOWLEDGED_HOLDS_ARE_NOT_LISTED;

    /** Runs the part of the enumeration that finds this bug. */
    void enumerate() {
        StoreEnumeration enumeration =
                new StoreEnumeration(
                        this == DAMAGE_MARKERS_ARE_IGNORED ? History.DAMAGED : History.HEALTHY,
                        View::new);
        switch (this) {
            case LOCK_EXCLUDES_NO_COMMAND, LOCK_IS_NOT_CHECKED_AGAIN ->
                    enumeration.interleaved(Operation.CREATE, Operation.PRUNE);
            case ROOT_IS_REPLACED_WITHOUT_A_PENDING_COPY ->
                    enumeration.nested(Operation.PRUNE, Operation.PRUNE);
            case ACKNOWLEDGED_PACKS_ARE_NOT_LISTED, DAMAGE_MARKERS_ARE_IGNORED ->
                    enumeration.alone(Operation.CREATE);
            case BACKUPS_ARE_LISTED_ONLY_ONCE, PACKS_ARE_DELETED_WHEN_THE_ROOT_FAILS ->
                    enumeration.alone(Operation.PRUNE);
            case HOLDS_ARE_NOT_LISTED_AFTER_THE_DELETION_MARKER, DELETION_MARKERS_ARE_IGNORED ->
                    enumeration.nested(Operation.PRUNE, Operation.RESTORE);
            case ACKNOWLEDGED_HOLDS_ARE_NOT_LISTED -> enumeration.alone(Operation.RESTORE);
        }
    }

    private boolean is(PlantedStoreBug bug) {
        return this == bug;
    }

    private final class View extends ForwardingStore {
        private final Map<String, Entry> written = new TreeMap<>();
        private final List<Entry> roots = new ArrayList<>();
        private int rootListings;

        View(ObjectStore other) {
            super(other);
        }

        @Override
        public byte[] read(String name) {
            return is(LOCK_IS_NOT_CHECKED_AGAIN) && name.contains("/lock-")
                    ? new byte[0]
                    : super.read(name);
        }

        @Override
        public void write(String name, byte[] bytes) {
            if (is(ROOT_IS_REPLACED_WITHOUT_A_PENDING_COPY) && name.contains("/pending/")) {
                return;
            }
            try {
                super.write(name, bytes);
            } catch (StorageException e) {
                if (is(PACKS_ARE_DELETED_WHEN_THE_ROOT_FAILS) && name.contains("/backups/")) {
                    written.keySet().stream()
                            .filter(pack -> pack.contains("/packs/"))
                            .forEach(super::delete);
                }
                throw e;
            }
            written.put(name, new Entry(name, bytes.length, Instant.EPOCH, false));
        }

        @Override
        public void delete(String name) {
            super.delete(name);
            written.remove(name);
            roots.removeIf(root -> root.name().equals(name));
        }

        @Override
        public List<Entry> list(String prefix) {
            List<Entry> listed = super.list(prefix);
            if (is(LOCK_EXCLUDES_NO_COMMAND) && prefix.endsWith("/lock")) {
                return listed.stream().filter(lock -> written.containsKey(lock.name())).toList();
            }
            if ((is(ACKNOWLEDGED_PACKS_ARE_NOT_LISTED) && prefix.contains("/packs/"))
                    || (is(ACKNOWLEDGED_HOLDS_ARE_NOT_LISTED) && prefix.endsWith("/hold-"))) {
                return Stream.concat(
                                listed.stream(),
                                written.values().stream()
                                        .filter(pack -> pack.name().startsWith(prefix)))
                        .toList();
            }
            if (is(BACKUPS_ARE_LISTED_ONLY_ONCE) && prefix.endsWith("/backups/")) {
                return remembered(listed);
            }
            return isHidden(prefix) ? List.of() : listed;
        }

        private boolean isHidden(String prefix) {
            return (is(DAMAGE_MARKERS_ARE_IGNORED) && prefix.endsWith("/damaged/"))
                    || (is(DELETION_MARKERS_ARE_IGNORED) && prefix.endsWith("/deleting-"))
                    || (is(HOLDS_ARE_NOT_LISTED_AFTER_THE_DELETION_MARKER)
                            && prefix.endsWith("/hold-")
                            && written.keySet().stream()
                                    .anyMatch(name -> name.contains("/deleting-")));
        }

        /** A pruning lists before it locks, and then for its plan; later listings repeat that. */
        private List<Entry> remembered(List<Entry> listed) {
            if (++rootListings <= 2) {
                roots.clear();
                roots.addAll(listed);
            }
            return List.copyOf(roots);
        }
    }
}
