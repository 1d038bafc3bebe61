package io.ashlar.ops.backup.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds and deletes the unreferenced objects of one volume in a backup store. A pack (an object
 * that holds backup data) is kept if a retained backup refers to it.
 *
 * <p>A pack is also kept if an unfinished command needs it, because that command may still be
 * running. An unfinished backup records the packs that it needs in a checkpoint. A command that
 * rewrites a backup records them in a pending root, which is an advance copy of the backup's new
 * description (see {@code RootReplacement}).
 */
final class Garbage {

    private final VolumeStore store;
    private final StoredPacks packs;
    private final Set<String> needed = new HashSet<>();
    private final Set<String> pinned = new HashSet<>();
    private final List<Root> compactable = new ArrayList<>();
    private final List<String> obsolete = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();

    /**
     * Finds the garbage.
     *
     * @param roots the volume's backups, as listed before any of them was deleted
     * @param deleted the names of the backups that are not kept
     */
    Garbage(VolumeStore store, Roots roots, Set<String> deleted) {
        this.store = store;
        this.packs = StoredPacks.list(store);
        List<Root> kept =
                roots.readable().stream().filter(root -> !deleted.contains(root.name())).toList();
        roots.unreadable().stream()
                .map(Backups.Unreadable::name)
                .filter(name -> !deleted.contains(name))
                .forEach(unreadable::add);
        Holds holds = new Holds(store);
        Set<String> held = holds.heldBackups();
        kept.forEach(root -> keep(root, held.contains(root.name())));
        obsolete.addAll(holds.leftovers(name -> roots.contains(name) && !deleted.contains(name)));
        pin(
                store.checkpoints(),
                checkpoint ->
                        !roots.supersede(checkpoint)
                                || kept.stream()
                                        .anyMatch(root -> checkpoint.mayOverwrite(root.name())));
        pin(
                store.pendingRoots(),
                pending -> kept.stream().anyMatch(root -> root.isVersionOf(pending.backup())));
        for (String directory : List.of(store.roots(), store.checkpoints(), store.pendingRoots())) {
            store.objects()
                    .list(directory + DirectoryStore.TEMPORARY)
                    .forEach(entry -> obsolete.add(entry.name()));
        }
    }

    /**
     * Keeps the packs of a backup. Those of a held backup are not compacted either, because its
     * restore would have to start again.
     */
    private void keep(Root root, boolean held) {
        Optional<BackupMap> map = store.mapIfReadable(root.backup());
        if (map.isEmpty()) {
            unreadable.add(root.name());
        } else if (!held && packs.unusable(root.backup().map(), map.get()).isEmpty()) {
            compactable.add(root);
            addPacks(root, map.get(), needed);
        } else {
            addPacks(root, map.get(), pinned);
        }
    }

    private void pin(String directory, Predicate<Root> live) {
        List<String> objects = NewPacks.listByCommands(store, directory);
        Map<String, Root> roots = Root.readAll(store, objects);
        for (String object : objects) {
            Root root = roots.get(object);
            if (root != null && live.test(root)) {
                store.mapIfReadable(root.backup()).ifPresent(map -> addPacks(root, map, pinned));
            } else {
                obsolete.add(object);
            }
        }
    }

    private static void addPacks(Root root, BackupMap map, Set<String> to) {
        to.addAll(map.packs());
        to.add(root.backup().map().pack());
    }

    private boolean isNeeded(String pack) {
        return needed.contains(pack) || pinned.contains(pack);
    }

    /**
     * The names of the retained backups whose root or map cannot be read. If there is one, no pack
     * is deleted, because it is unknown which packs that backup needs.
     */
    List<String> unreadable() {
        return unreadable;
    }

    /** The retained backups that are intact and not held, the oldest first. */
    List<Root> compactable() {
        return compactable;
    }

    /** The sizes of the packs that only {@link #compactable} backups need. */
    Map<String, Long> movable() {
        Map<String, Long> sizes = new HashMap<>();
        needed.stream()
                .filter(pack -> !pinned.contains(pack))
                .forEach(pack -> sizes.put(pack, size(pack)));
        return sizes;
    }

    private List<String> deadPacks() {
        return unreadable.isEmpty()
                ? packs.sizes().keySet().stream().filter(pack -> !isNeeded(pack)).sorted().toList()
                : List.of();
    }

    private long size(String pack) {
        return packs.sizes().getOrDefault(pack, 0L);
    }

    long bytes() {
        return deadPacks().stream().mapToLong(this::size).sum();
    }

    /**
     * Deletes the garbage. The caller has already deleted the roots of the expired backups.
     *
     * <p>The lock is checked after all listings and before any pack is deleted. A command that
     * takes over the lock after that check can build only on backups and checkpoints whose packs
     * are kept here. The deletion is therefore safe however long this command is paused.
     */
    void delete(VolumeLock lock) {
        if (!unreadable.isEmpty()) {
            return;
        }
        lock.check();
        obsolete.forEach(store.objects()::delete);
        lock.check(); // a new lock holder may have resumed one of those checkpoints
        store.objects().deleteAll(deadPacks());
        store.objects().deleteAll(packs.markersExcept(this::isNeeded));
    }
}
