package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.List;
import java.util.Set;
import java.util.function.DoubleConsumer;

/**
 * Creates one backup from a snapshot. It runs on one thread, and the caller holds the volume's
 * lock. The steps are:
 *
 * <ol>
 *   <li>Upload the changed blocks and the block maps, grouped into large objects called packs. From
 *       time to time, write a checkpoint, which records the packs uploaded so far.
 *   <li>Write a final checkpoint that refers to the whole backup. Pruning keeps the packs of a
 *       checkpoint, so they survive even if another command takes over the lock and prunes just
 *       before the last step.
 *   <li>List the store, to confirm that it has every pack that the backup needs.
 *   <li>Write the root, the object that makes the backup visible. Report success only if the lock
 *       is still held afterwards.
 * </ol>
 */
final class BackupCreation {
    private final VolumeStore store;
    private final VolumeLock lock;
    private final BackupSource source;
    private final String name;
    private final DoubleConsumer progress;
    private final Roots roots;

    /** Prepares a backup. {@code progress} receives the completed fraction, from 0 to 1. */
    BackupCreation(
            VolumeStore store,
            VolumeLock lock,
            BackupSource source,
            String name,
            DoubleConsumer progress) {
        this.store = store;
        this.lock = lock;
        this.source = source;
        this.name = name;
        this.progress = progress;
        this.roots = Roots.read(store);
    }

    /**
     * Creates the backup and returns its root. If {@code full} is set, the backup shares no data
     * with earlier backups.
     */
    Root run(boolean full) {
        check();
        if (!roots.labelled()) {
            StoreLabel.expected(store).write(store);
        }
        while (true) {
            int known = store.unreadablePacks().size();
            try {
                return attempt(full);
            } catch (StorageException e) {
                // Retry only if this attempt found a newly damaged pack, such as one with the base
                // backup's map. The next attempt avoids that pack.
                if (!VolumeStore.isDamage(e) || store.unreadablePacks().size() == known) {
                    throw e;
                }
            } finally {
                StoredPacks.markUnreadable(store);
            }
        }
    }

    private void check() {
        if (!roots.labelled() && roots.readable().isEmpty()) {
            store.key().ifPresent(BackupKey::requireOneLine);
            StoreChecks.beforeFirstBackup(store);
        }
        if (roots.contains(name)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "backup '%s@%s' exists".formatted(store.volume(), name));
        }
        if (!roots.readable().isEmpty()
                && roots.of(source.identity()).isEmpty()
                && (source.details().identity().isEmpty()
                        || !roots.readable()
                                .getLast()
                                .disk()
                                .equals(source.details().identity()))) {
            store.warn(
                    "the earlier backups named '%s' are of %s; they are kept separately from this volume's"
                            .formatted(
                                    store.volume(),
                                    roots.clusters().contains(source.cluster().toString())
                                            ? "another volume with that name"
                                            : "another cluster"));
        }
    }

    private Root attempt(boolean full) {
        Checkpoints.Earlier earlier = Checkpoints.Earlier.read(store, name);
        Baseline baseline = new Baseline(store, source, roots, earlier.readable(), full);
        if (!baseline.unusable().isEmpty()) {
            store.warn(
                    "earlier backups of '%s' have archived, missing or damaged packs (%s), whose blocks are sent again"
                            .formatted(store.volume(), baseline.unusable().size()));
        }
        try (NewPacks packs = new NewPacks(store)) {
            Checkpoints checkpoints = new Checkpoints(store, packs, earlier.obsolete());
            Root root;
            try {
                root = upload(baseline, packs, checkpoints);
            } catch (StorageException e) {
                discardUnlessResumable(packs, checkpoints, e);
                throw e;
            }
            lock.check();
            root.write(store, store.root(name));
            lock.check();
            checkpoints.deleteAll();
            progress.accept(1);
            return root;
        }
    }

    private Root upload(Baseline baseline, NewPacks packs, Checkpoints checkpoints) {
        BackupMap map = baseline.map();
        long size = source.snapshot().sizeBytes();
        MapUpdate.Listener listener =
                (part, leaf, endBlock) -> {
                    long saved = Math.min(size, part * Leaf.BYTES + (long) endBlock * Blocks.SIZE);
                    if (saved < size) {
                        progress.accept((double) saved / size);
                    }
                    if (packs.isAtPackBoundary()
                            && saved > baseline.resumesAt()
                            && checkpoints.isDue(map)) {
                        BackupMap head = checkpoints.below(map, part, leaf, endBlock);
                        checkpoints.write(describe(baseline, head, packs.map(head), packs, saved));
                    }
                };
        try (MapUpdate update = new MapUpdate(store, source, map, baseline, packs, listener)) {
            baseline.changes(new ChangesByPart(map, baseline.unusable(), update::add));
            update.finish();
        }
        if (baseline.coversGrowth()) {
            map.markRepaired();
        }
        Place place = packs.map(map);
        checkpoints.write(describe(baseline, map, place, packs, size));
        packs.finish();
        Set<String> lost = StoredPacks.list(store).unusable(place, map);
        if (!lost.isEmpty()) {
            throw NewPacks.lost(lost);
        }
        return describe(baseline, map, place, packs, 0);
    }

    /**
     * Deletes the packs of a failed run if no checkpoint refers to them, or if they have filled the
     * store. It checks the lock first, because a command that has taken over the lock may be using
     * these packs.
     */
    private void discardUnlessResumable(
            NewPacks packs, Checkpoints checkpoints, StorageException cause) {
        List<String> sent = packs.cancel();
        if (sent.isEmpty() || (checkpoints.mayBeStored() && cause.code() != ErrorCode.NO_SPACE)) {
            return;
        }
        try {
            checkpoints.deleteOwn();
            lock.check();
            store.objects().deleteAll(sent);
        } catch (StorageException e) {
            cause.addSuppressed(e);
        }
    }

    private Root describe(
            Baseline baseline, BackupMap map, Place place, NewPacks packs, long savedBytes) {
        SnapshotRow snapshot = source.snapshot();
        Backup backup =
                new Backup(
                        Backup.FORMAT,
                        source.cluster().toString(),
                        store.volume(),
                        snapshot.volume().value(),
                        name,
                        snapshot.id().value(),
                        snapshot.atMillis(),
                        snapshot.sizeBytes(),
                        map.blocks() * Blocks.SIZE,
                        packs.bytes(),
                        SnapshotMark.of(snapshot).toString(),
                        source.encrypted(),
                        place,
                        snapshot.consistency().text());
        return new Root(
                backup,
                new Root.Extension(
                        roots.nextSequence(),
                        baseline.timeline(),
                        baseline.isFull(),
                        savedBytes,
                        source.blockBytes(),
                        source.labels(),
                        source.details().owner().word(),
                        source.settings().orElse(null),
                        source.details().schedule().orElse(null),
                        snapshot.group().map(group -> group.first().value()).orElse(0L),
                        snapshot.group().map(SnapshotGroup::size).orElse(1)));
    }
}
