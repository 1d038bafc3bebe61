package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.volume.SnapshotMark;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the earlier data that a new backup builds on, and reports which blocks of the snapshot
 * differ from that data and must be uploaded.
 *
 * <p>If an earlier backup was interrupted, the data that it uploaded is reused, up to the offset
 * recorded in its checkpoint. For the rest of the volume, the new backup builds on the latest
 * usable complete backup, called the base. The checkpoint, the base or both may be absent.
 *
 * <p>The cluster does not record checkpoints, so one whose snapshot is gone may be from before a
 * rollback. Its write positions then prove nothing, and its blocks are reused only after comparing
 * them with the snapshot. The same holds for the backup of a predecessor, which is the volume that
 * a restore or a promotion has replaced with this one.
 */
final class Baseline {

    private record Start(Root root, SnapshotMark mark, BackupMap map, Set<String> unusable) {}

    private final BackupSource source;
    private final int timeline;
    private final Optional<Start> base;
    private final Optional<Start> checkpoint;

    /** The checkpoint, if its snapshot is known to precede this one. */
    private final Optional<Start> trusted;

    /** Without a base, the last backup of a volume that this one has replaced. */
    private final Optional<Start> predecessor;

    /** The smallest size among the snapshot and the backups that it may build on. */
    private final long smallestSize;

    /**
     * Chooses the baseline. If {@code full} is set, no complete backup is used, and a checkpoint
     * only if it belongs to another full backup.
     */
    Baseline(
            VolumeStore store,
            BackupSource source,
            Roots roots,
            Collection<Root> checkpoints,
            boolean full) {
        this.source = source;
        List<Root> resumable =
                checkpoints.stream()
                        .filter(root ->
                                root.identity().equals(source.identity()) && !roots.supersede(root))
                        .toList();
        List<Root> earlier = roots.of(source.identity());
        List<Root> all = Stream.concat(earlier.stream(), resumable.stream()).toList();
        int last = all.stream().mapToInt(root -> root.extension().timeline()).max().orElse(0);
        List<Root> latest = inTimeline(earlier, last);
        // A new timeline begins after a rollback, because snapshot ids and write positions repeat.
        boolean rolledBack = contradicts(inTimeline(all, last).stream().map(Root::backup).toList());
        int known = rolledBack ? 0 : countKnown(latest);
        this.timeline = rolledBack || known < latest.size() ? last + 1 : last;
        if (timeline > last) {
            store.warn(
                    "the cluster does not know the last backups of '%s' in this store, as after a rollback: this backup does not build on them"
                            .formatted(store.volume()));
        }
        List<Root> bases = latest.subList(0, known).stream().filter(this::precedes).toList();
        this.smallestSize =
                bases.stream()
                        .mapToLong(root -> root.backup().size())
                        .reduce(source.snapshot().sizeBytes(), Math::min);
        StoredPacks packs = StoredPacks.list(store);
        this.base = firstReadable(store, packs, full ? List.of() : bases.reversed());
        this.predecessor =
                firstReadable(
                        store, packs, full || base.isPresent() ? List.of() : predecessors(roots));
        this.checkpoint =
                firstReadable(
                        store,
                        packs,
                        inTimeline(resumable, timeline).stream()
                                .filter(root ->
                                        precedes(root) && (root.extension().full() || !full))
                                .sorted(Comparator.comparingLong(Baseline::savedBytes).reversed())
                                .toList());
        this.trusted =
                checkpoint.filter(start ->
                        source.details()
                                .known()
                                .map(cluster -> cluster.hasSnapshotOf(start.root.backup()))
                                .orElse(true));
    }

    /** Returns the backups of the other volumes with this one's identity, the newest first. */
    private List<Root> predecessors(Roots roots) {
        return roots.readable().reversed().stream()
                .filter(root -> !root.identity().equals(source.identity()))
                .filter(root ->
                        root.disk().isPresent() && root.disk().equals(source.details().identity()))
                .toList();
    }

    private static List<Root> inTimeline(List<Root> roots, int timeline) {
        return roots.stream().filter(root -> root.extension().timeline() == timeline).toList();
    }

    /** Counts the backups of one timeline up to the last one that the cluster knows. */
    private int countKnown(List<Root> roots) {
        return source.details()
                .known()
                .map(known ->
                        (int)
                                roots.reversed().stream()
                                        .dropWhile(root -> !known.include(root.backup()))
                                        .count())
                .orElse(roots.size());
    }

    /**
     * Whether these backups show that the cluster was rolled back. That is so if one of them has
     * this snapshot's id but another time, or if there are backups with higher ids and all of them
     * are older than the snapshot. All must be older, so that a single backup with a wrong date is
     * not mistaken for a rollback.
     */
    private boolean contradicts(List<Backup> backups) {
        long id = source.snapshot().id().value();
        long time = source.snapshot().atMillis();
        List<Backup> higher = backups.stream().filter(backup -> backup.snapshotId() > id).toList();
        return backups.stream()
                        .anyMatch(backup -> backup.snapshotId() == id && backup.atMillis() != time)
                || (!higher.isEmpty()
                        && higher.stream().allMatch(backup -> backup.atMillis() < time));
    }

    private boolean precedes(Root root) {
        return root.backup().isBaseOf(source.cluster(), source.snapshot());
    }

    private static Optional<Start> firstReadable(
            VolumeStore store, StoredPacks packs, List<Root> candidates) {
        for (Root root : candidates) {
            Backup backup = root.backup();
            Optional<Start> start =
                    SnapshotMark.parse(backup.mark())
                            .flatMap(mark ->
                                    store.mapIfReadable(backup)
                                            .map(map ->
                                                    new Start(
                                                            root,
                                                            mark,
                                                            map,
                                                            packs.unusable(backup.map(), map))));
            if (start.isPresent()) {
                return start;
            }
        }
        return Optional.empty();
    }

    private static long savedBytes(Root checkpoint) {
        return checkpoint.extension().savedBytes();
    }

    int timeline() {
        return timeline;
    }

    boolean isFull() {
        return base.isEmpty()
                && predecessor.isEmpty()
                && checkpoint.map(start -> start.root.extension().full()).orElse(true);
    }

    /** The offset that the interrupted backup had reached, or 0. */
    long resumesAt() {
        return checkpoint
                .map(start -> savedBytes(start.root) / Blocks.SIZE * Blocks.SIZE)
                .orElse(0L);
    }

    /**
     * The number of the first part that comes from the base backup. Lower parts come from the
     * trusted checkpoint.
     */
    private int firstBasePart() {
        return trusted.isEmpty() ? 0 : (int) Math.ceilDiv(resumesAt(), Leaf.BYTES);
    }

    /**
     * Returns the block map that the new backup starts from and updates. Call this method only
     * once.
     */
    BackupMap map() {
        BackupMap map = base.map(Start::map).orElseGet(BackupMap::new);
        trusted.ifPresent(start -> map.replaceBelow(firstBasePart(), start.map));
        map.addMinLengths(unverified());
        return map;
    }

    /**
     * The map of a checkpoint or a predecessor whose blocks must be compared before they are
     * reused, or an empty one.
     */
    BackupMap unverified() {
        return checkpoint
                .filter(_ -> trusted.isEmpty())
                .or(() -> predecessor)
                .map(Start::map)
                .orElseGet(BackupMap::new);
    }

    /** The archived, missing or damaged packs of the base backup and of the checkpoint. */
    Set<String> unusable() {
        return Stream.of(base, checkpoint, predecessor)
                .flatMap(Optional::stream)
                .flatMap(start -> start.unusable.stream())
                .collect(Collectors.toSet());
    }

    /** Reports, in order, where the snapshot differs from {@link #map}. */
    void changes(ChangesByPart to) {
        long size = source.snapshot().sizeBytes();
        long resumed = resumesAt();
        long rest = Math.min(size, firstBasePart() * Leaf.BYTES);
        trusted.ifPresent(start -> {
            source.changes(start.mark, start.root.backup().size(), run -> to.add(run, 0, resumed));
            // The checkpoint may end with an incomplete block, which may have been trimmed since.
            // Clear that block; it is read again below if it has data.
            if (resumed < savedBytes(start.root)) {
                to.add(new SnapshotSource.Changed(resumed, 1, false), 0, size);
            }
            source.data(resumed, rest, to::add);
        });
        if (rest < size) {
            base.ifPresentOrElse(
                    start ->
                            source.changes(
                                    start.mark,
                                    start.map.completeBelow(
                                            start.root.backup().size(), smallestSize),
                                    run -> to.add(run, rest, size)),
                    () -> source.data(rest, size, to::add));
        }
        to.finish();
    }

    /** Whether {@link #changes} fills the gaps that {@link BackupMap#completeBelow} describes. */
    boolean coversGrowth() {
        return smallestSize < source.snapshot().sizeBytes();
    }
}
