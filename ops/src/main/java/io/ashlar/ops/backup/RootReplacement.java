package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Safely overwrites the roots of existing backups so that they point to new block maps. This is the
 * only write that could break a complete backup: if this command lost its lock, another command's
 * pruning could delete the new packs before the root is written. To prevent that, each new root is
 * first stored under a separate name, as a pending root. Pruning keeps the packs of a pending root
 * for as long as its backup exists.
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
