package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Points existing backups at new block maps, after a repair or a compaction. It does so by
 * overwriting each backup's root, the object that describes the backup.
 *
 * <p>This is the only write that could break a complete backup. If this command lost its lock,
 * another command could prune the newly uploaded data as unreferenced, and the new root would then
 * point to deleted data. To prevent that, a copy of each new root is first stored under a separate
 * name. Pruning keeps the data that such a copy (a pending root) refers to, for as long as the
 * backup exists.
 */
final class RootReplacement {
    private RootReplacement() {}

    /**
     * Replaces roots.
     *
     * @param rewrite stores new maps, and returns the roots that name them
     * @return the bytes that were stored
     */
    static long run(VolumeStore store, VolumeLock lock, Function<NewPacks, List<Root>> rewrite) {
        try (NewPacks packs = new NewPacks(store)) {
            List<Root> roots;
            try {
                roots = rewrite.apply(packs);
                packs.finish();
            } catch (StorageException e) {
                if (e.code() == ErrorCode.NO_SPACE) {
                    discard(store, packs, e);
                }
                throw e;
            }
            List<String> pending = new ArrayList<>();
            for (Root root : roots) {
                pending.add(store.pendingRoots() + packs.id() + "-" + pending.size());
                root.write(store, pending.getLast());
            }
            packs.requireStored();
            for (Root root : roots) {
                lock.check();
                root.write(store, store.root(root.name()));
            }
            lock.check();
            pending.forEach(store.objects()::delete);
            return packs.bytes();
        }
    }

    private static void discard(VolumeStore store, NewPacks packs, StorageException cause) {
        try {
            store.objects().deleteAll(packs.cancel());
        } catch (StorageException e) {
            cause.addSuppressed(e);
        }
    }
}
