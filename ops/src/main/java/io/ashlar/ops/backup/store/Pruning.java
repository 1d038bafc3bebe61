package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes backups of one volume, and then the packs (data objects) that no remaining backup refers
 * to. Used by one thread.
 */
final class Pruning {
    /** The expired backups to delete, and the holds on other expired backups. */
    private record Plan(List<String> delete, List<Hold> held) {}

    private final VolumeStore store;
    private final Holds holds;

    Pruning(VolumeStore store) {
        this.store = store;
        this.holds = new Holds(store);
    }

    /**
     * Deletes the expired backups that are not held, and compacts packs that consist mostly of
     * unreferenced blocks. Holds have no influence on which backups expire.
     *
     * @param scope selects the backups to which the retention applies
     * @param spared the names of backups that are kept even if they have expired
     * @param accepted runs when every check has passed, and only the work on the packs remains
     */
    Backups.Pruned prune(
            BackupTask.Keep retention,
            Function<Roots, List<Chain>> scope,
            Set<String> spared,
            boolean dryRun,
            Runnable accepted) {
        if (retention.hasNegativeCount()) {
            throw new StorageException(
                    ErrorCode.INVALID, "the number of backups to keep cannot be negative");
        }
        if (retention.equals(BackupTask.Keep.ALL)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the retention rules keep no backup: at least one must be kept");
        }
        Roots.requireAny(store);
        if (dryRun) {
            Roots roots = Roots.read(store);
            Plan plan = plan(roots, retention, scope, spared);
            accepted.run();
            long bytes = new Garbage(store, roots, Set.copyOf(plan.delete)).bytes();
            return new Backups.Pruned(plan.delete, bytes, plan.held);
        }
        try (VolumeLock lock = VolumeLock.take(store)) {
            Roots roots = Roots.read(store);
            Plan plan = plan(roots, retention, scope, spared);
            List<Hold> held = new ArrayList<>(plan.held);
            plan.delete.forEach(name -> held.addAll(holds.deleteUnlessHeld(lock, name)));
            List<String> deleted = without(plan.delete, held);
            long bytes = freeAndRepack(lock, roots, deleted, accepted);
            return new Backups.Pruned(deleted, bytes, List.copyOf(held));
        } finally {
            StoredPacks.markUnreadable(store);
        }
    }

    private static List<String> without(List<String> backups, List<Hold> held) {
        return backups.stream()
                .filter(name -> held.stream().noneMatch(hold -> hold.backup().equals(name)))
                .toList();
    }

    private Plan plan(
            Roots roots,
            BackupTask.Keep retention,
            Function<Roots, List<Chain>> scope,
            Set<String> spared) {
        if (roots.readable().isEmpty() && roots.unreadable().isEmpty()) {
            throw Roots.noBackup(store.volume());
        }
        List<Hold> all = holds.list(_ -> true);
        Set<String> staying = new HashSet<>(spared);
        all.forEach(hold -> staying.add(hold.backup()));
        Expiry expiry =
                new Expiry(
                        retention,
                        new BackupHealth(store),
                        backup -> !staying.contains(backup.name()),
                        store.environment().clock().instant());
        List<String> expired = expiry.of(scope.apply(roots)).stream().map(Backup::name).toList();
        return new Plan(
                expired.stream().filter(name -> !staying.contains(name)).toList(),
                all.stream().filter(hold -> expired.contains(hold.backup())).toList());
    }

    /**
     * Deletes the garbage and then compacts packs, in this order because compaction needs free
     * space. Returns the number of bytes freed.
     */
    private long freeAndRepack(
            VolumeLock lock, Roots roots, List<String> deleted, Runnable accepted) {
        Garbage garbage = findGarbage(roots, deleted);
        if (garbage.unreadable().isEmpty()) {
            accepted.run();
        }
        garbage.delete(lock);
        if (!garbage.unreadable().isEmpty()) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "deleted %s backups, but %s"
                            .formatted(deleted.size(), spaceNotFreed(roots, garbage)));
        }
        return garbage.bytes() + repack(lock, garbage.compactable(), garbage.movable());
    }

    /** Compacts packs if that is worthwhile, and returns the number of bytes freed. */
    private long repack(VolumeLock lock, List<Root> roots, Map<String, Long> sizes) {
        List<Backup> backups = roots.stream().map(Root::backup).toList();
        if (!Repacking.pays(backups, sizes.values().stream().mapToLong(Long::longValue).sum())) {
            return 0;
        }
        long written =
                RootReplacement.run(
                        store,
                        lock,
                        packs -> {
                            Map<Backup, Place> maps =
                                    new Repacking(store, backups, sizes).run(packs);
                            return roots.stream()
                                    .flatMap(root ->
                                            Stream.ofNullable(maps.get(root.backup()))
                                                    .map(root::at))
                                    .toList();
                        });
        return written == 0
                ? 0
                : deleteGarbage(lock, Roots.read(store), List.of()).bytes() - written;
    }

    /** Deletes one backup, even a damaged one, unless it is held. */
    Backups.Pruned delete(String name) {
        Roots.requireAny(store);
        try (VolumeLock lock = VolumeLock.take(store)) {
            Roots roots = Roots.read(store);
            if (!roots.contains(name)) {
                throw new StorageException(
                        ErrorCode.NOT_FOUND,
                        "there is no backup '%s@%s'".formatted(store.volume(), name));
            }
            requireNone(holds.on(name));
            requireNone(holds.deleteUnlessHeld(lock, name));
            return free(lock, roots, List.of(name));
        }
    }

    private void requireNone(List<Hold> held) {
        if (!held.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    held.stream()
                            .map(hold -> hold.description(store.environment()))
                            .collect(Collectors.joining("; ")));
        }
    }

    /** Deletes what interrupted backups have sent. */
    Backups.Pruned deleteUnfinished() {
        if (store.objects().list(store.label()).isEmpty()) {
            throw Roots.noBackup(store.volume());
        }
        try (VolumeLock lock = VolumeLock.take(store)) {
            Roots roots = Roots.read(store);
            List<String> checkpoints = NewPacks.listByCommands(store, store.checkpoints());
            lock.check();
            checkpoints.forEach(store.objects()::delete);
            return free(lock, roots, List.of());
        }
    }

    private Backups.Pruned free(VolumeLock lock, Roots roots, List<String> deleted) {
        Garbage garbage = deleteGarbage(lock, roots, deleted);
        if (!garbage.unreadable().isEmpty()) {
            store.warn(spaceNotFreed(roots, garbage));
        }
        return new Backups.Pruned(deleted, garbage.bytes(), List.of());
    }

    private String spaceNotFreed(Roots roots, Garbage garbage) {
        String name = garbage.unreadable().getFirst();
        String backup = store.volume() + "@" + name;
        return "no space was freed: backup '%s' is damaged (%s), so it is unknown which packs it needs; remove it with 'ashlar backup delete %s'"
                .formatted(
                        backup,
                        roots.damaged(name)
                                .map(Backups.Unreadable::reason)
                                .orElse("its map cannot be read"),
                        backup);
    }

    private Garbage deleteGarbage(VolumeLock lock, Roots roots, List<String> names) {
        Garbage garbage = findGarbage(roots, names);
        garbage.delete(lock);
        return garbage;
    }

    /**
     * Finds the garbage, after the roots of the named backups have been deleted. It then lists the
     * roots again and requires the same result, because a backup that a faulty listing omitted
     * would lose its packs.
     */
    private Garbage findGarbage(Roots roots, List<String> names) {
        Garbage garbage = new Garbage(store, roots, Set.copyOf(names));
        Set<String> expected = new TreeSet<>(roots.listed());
        names.forEach(expected::remove);
        if (!expected.equals(Set.copyOf(Roots.names(store)))) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "the store's list of the backups of '%s' changed unexpectedly, so no pack was deleted: try again"
                            .formatted(store.volume()));
        }
        return garbage;
    }
}
