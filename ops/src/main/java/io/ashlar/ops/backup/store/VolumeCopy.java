package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.tool.IfEnded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Copies the backups under one volume name to another store, the oldest first. In the source it
 * acts like a restore: it takes no lock, and holds the backup that it reads. In the target it has
 * the lock and takes the steps of {@link BackupCreation}, but also reads the new data back before
 * it writes a root. Used by one thread.
 */
final class VolumeCopy {

    private final VolumeStore source;
    private final VolumeStore target;
    private final UUID holdId;
    private final Supplier<Progress> newProgress;
    private final StoreCopy.Result result;
    private final Roots originals;
    private Roots copies;

    VolumeCopy(
            VolumeStore source,
            VolumeStore target,
            UUID holdId,
            Supplier<Progress> newProgress,
            StoreCopy.Result result) {
        this.source = source;
        this.target = target;
        this.holdId = holdId;
        this.newProgress = newProgress;
        this.result = result;
        this.originals = Roots.read(source);
        this.copies = Roots.read(target);
    }

    /** Copies what the target lacks, and returns the names that the source listed at the start. */
    List<String> run() {
        originals
                .unreadable()
                .forEach(root ->
                        result.failed.put(root.volume() + "@" + root.name(), root.reason()));
        if (!new Holds(source).list(hold -> hold.id().equals(holdId)).isEmpty()
                || !missing().isEmpty()) {
            copyMissing();
        }
        for (List<Root> roots : Roots.byIdentity(originals.readable())) {
            roots.stream()
                    .filter(root ->
                            root.timeline() == roots.getLast().timeline()
                                    && result.inTarget.contains(root.backup().fullName()))
                    .forEach(root -> result.newest.put(root.identity(), root.backup()));
        }
        return originals.listed();
    }

    /** Returns the backups of which the target has no intact copy, and reports the others. */
    private List<Root> missing() {
        StoredPacks packs = StoredPacks.list(target);
        List<Root> missing = new ArrayList<>();
        for (Root root : originals.readable()) {
            if (result.inTarget.contains(root.backup().fullName())
                    || copies.sameAs(root)
                            .filter(copy -> packs.isIntact(copy.backup()))
                            .isPresent()) {
                succeed(root.backup());
            } else {
                missing.add(root);
            }
        }
        return missing;
    }

    private void succeed(Backup backup) {
        result.inTarget.add(backup.fullName());
        result.failed.remove(backup.fullName());
    }

    private void copyMissing() {
        try (VolumeLock lock = VolumeLock.take(target)) {
            var _ = new Holds(source).release(holdId); // of a run that was killed
            copies = Roots.read(target);
            if (!copies.labelled()) {

                StoreChecks.beforeFirstBackup(target);
                StoreLabel.expected(target).write(target);
            }
            CopyOrder order = new CopyOrder(originals, copies);
            for (Root root : missing()) {
                try {
                    copyHeld(lock, root, place(order, root));
                } catch (StorageException e) {
                    if (!VolumeStore.isDamage(e) && e.code() != ErrorCode.ALREADY_EXISTS) {
                        throw e;
                    }
                    result.failed.put(root.backup().fullName(), String.valueOf(e.getMessage()));
                } finally {
                    StoredPacks.markUnreadable(source);
                    StoredPacks.markUnreadable(target);
                }
            }
        }
    }

    /** A damaged copy is replaced, and keeps its place. The name is read, as a listing can lie. */
    private Root place(CopyOrder order, Root root) {
        Optional<Root> copy = copies.sameAs(root);
        if (copy.isEmpty() && target.readIfPresent(target.root(root.name())).isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "the target has another backup with this name, or one whose description is damaged");
        }
        return copy.orElseGet(() -> order.place(root));
    }

    private void copyHeld(VolumeLock lock, Root root, Root placed) {
        BackupHold hold;
        try {
            hold =
                    BackupHold.take(
                            source,
                            root.backup(),
                            holdId,
                            "a copy to another store",
                            BackupHold.Timing.DEFAULT);
        } catch (StorageException e) {
            if (current(root).isPresent()) {
                throw e;
            }
            skip(root);
            return;
        }
        try (IfEnded _ = new IfEnded(hold::release)) {
            copyCurrent(lock, root, placed);
        } finally {
            hold.release();
        }
    }

    /** A repair can move a held backup, and a read-only source cannot hold it. */
    private void copyCurrent(VolumeLock lock, Root root, Root placed) {
        Optional<Root> now = current(root);
        while (now.isPresent()) {
            Root read = now.get();
            try {
                copy(lock, read.backup(), placed);
                return;
            } catch (StorageException e) {
                now = VolumeStore.isDamage(e) ? current(root) : now;
                if (now.equals(Optional.of(read))) {
                    throw e;
                }
            }
        }
        skip(root);
    }

    private Optional<Root> current(Root root) {
        return new BackupReader(source).currentRoot(root.backup());
    }

    private void skip(Root root) {
        source.warn(
                "backup '%s' was deleted before it was copied".formatted(root.backup().fullName()));
    }

    private void copy(VolumeLock lock, Backup backup, Root placed) {
        Set<String> suspect = source.unreadablePacks();
        if (!suspect.isEmpty()) { // spares the copy up to damage that is known
            requireIntact(
                    "",
                    new Verification(source)
                            .runOn(List.of(backup), suspect::contains)
                            .getFirst()
                            .damage());
        }
        Checkpoints.Earlier earlier = Checkpoints.Earlier.read(target, backup.name());
        Optional<Root> nearest = nearest(placed);
        Progress progress = newProgress.get();
        try (NewPacks packs = new NewPacks(target)) {
            Checkpoints checkpoints = new Checkpoints(target, packs, earlier.obsolete());
            progress.show(0, backup.size());
            Place map =
                    new BackupCopy(source, target, packs, backup, bases(placed, earlier, nearest))
                            .run((head, saved) -> {
                                progress.show((double) saved / backup.size(), backup.size());
                                if (checkpoints.isDue(head)) {
                                    checkpoints.write(
                                            checkpoint(placed.at(packs.map(head)), saved));
                                }
                            });
            Root root = placed.at(map);
            checkpoints.write(checkpoint(root, backup.size()));
            packs.finish();
            verify(root.backup(), nearest);
            publish(lock, root);
            checkpoints.deleteAll();
            progress.show(1, backup.size());
            succeed(backup);
            result.copied.add(backup.fullName());
            result.bytes += packs.bytes();
        } finally {
            progress.end();
        }
    }

    /**
     * Returns the two newest checkpoints, of which one may be a damaged backup's, and the nearest
     * backup.
     */
    private List<BackupCopy.Base> bases(
            Root placed, Checkpoints.Earlier earlier, Optional<Root> nearest) {
        Stream<Root> resumable =
                earlier.readable().reversed().stream()
                        .filter(root ->
                                root.identity().equals(placed.identity())
                                        && !copies.supersede(root))
                        .filter(root -> root.extension().full() || !placed.extension().full())
                        .limit(2);
        StoredPacks stored = StoredPacks.list(target);
        return Stream.concat(resumable, nearest.stream())
                .flatMap(root -> base(root, stored).stream())
                .toList();
    }

    /** Pruning keeps the packs of a checkpoint only if it has the next sequence number. */
    private Root checkpoint(Root root, long savedBytes) {
        return root.numbered(copies.nextSequence(), root.timeline()).savedBelow(savedBytes);
    }

    /** Finds the backup in the target that probably shares most with a copy. */
    private Optional<Root> nearest(Root placed) {
        return copies.readable().stream()
                .filter(root -> !placed.extension().full() || root.equals(placed))
                .filter(root -> root.disk().equals(placed.disk()))
                .min(
                        Comparator.comparing(
                                        (Root root) -> !root.identity().equals(placed.identity()))
                                .thenComparing(root ->
                                        root.backup().atMillis() > placed.backup().atMillis())
                                .thenComparingLong(root ->
                                        Math.abs(
                                                placed.backup().atMillis()
                                                        - root.backup().atMillis()))
                                .thenComparing(Root.OLDEST_FIRST.reversed()));
    }

    private Optional<BackupCopy.Base> base(Root root, StoredPacks stored) {
        Optional<BackupMap> original =
                originals
                        .sameAs(root)
                        .flatMap(same ->
                                VolumeStore.unlessDamaged(() -> current(same)).flatMap(now -> now))
                        .flatMap(now -> source.mapIfReadable(now.backup()))
                        .map(BackupMap::withoutDataPacks);
        return target.mapIfReadable(root.backup())
                .map(map ->
                        new BackupCopy.Base(
                                map, stored.unusable(root.backup().map(), map), original));
    }

    /** Reads all that the copy does not share with a complete backup. */
    private void verify(Backup copy, Optional<Root> base) {
        Verification verification = new Verification(target);
        String cause = "the target does not return what was written: ";
        requireIntact(
                cause,
                base.map(root -> verification.runExceptShared(copy, root.backup()))
                        .orElseGet(() -> verification.run(List.of(copy)).getFirst().damage()));
        Set<String> lost = StoredPacks.list(target).unusable(copy.map(), target.map(copy));
        requireIntact(cause, lost.stream().map(pack -> pack + " is missing or damaged").toList());
    }

    private static void requireIntact(String cause, List<String> damage) {
        if (!damage.isEmpty()) {
            throw new StorageException(ErrorCode.CORRUPT, cause + damage.getFirst());
        }
    }

    private void publish(VolumeLock lock, Root root) {
        lock.check();
        root.write(target, target.root(root.name()));
        lock.check();
        if (!Roots.read(target, root.name(), true).equals(Optional.of(root))) {
            throw new StorageException(
                    ErrorCode.CORRUPT, "the target has lost the backup's description");
        }
        copies = copies.with(root);
    }
}
