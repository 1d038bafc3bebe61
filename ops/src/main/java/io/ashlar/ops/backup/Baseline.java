package io.ashlar.ops.backup;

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
 * What a new backup starts from: the map of an earlier backup, the checkpoint of an interrupted one
 * for the offsets that it had reached, or neither.
 */
final class Baseline {

    private record Start(Root root, SnapshotMark mark, BackupMap map, Set<String> unusable) {}

    private final BackupSource source;
    private final int timeline;
    private final Optional<Start> base;
    private final Optional<Start> checkpoint;

    /** The smallest size among the snapshot and the backups that it may build on. */
    private final long smallestSize;

    /** With {@code full}, only the checkpoint of another full backup is used. */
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
        this.timeline = timeline(Stream.concat(earlier.stream(), resumable.stream()).toList());
        List<Root> bases = earlier.stream().filter(this::precedes).toList();
        this.smallestSize =
                bases.stream()
                        .mapToLong(root -> root.backup().size())
                        .reduce(source.snapshot().sizeBytes(), Math::min);
        StoredPacks packs = StoredPacks.list(store);
        this.base = firstReadable(store, packs, full ? List.of() : bases.reversed());
        this.checkpoint =
                firstReadable(
                        store,
                        packs,
                        resumable.stream()
                                .filter(root ->
                                        precedes(root) && (root.extension().full() || !full))
                                .sorted(Comparator.comparingLong(Baseline::savedBytes).reversed())
                                .toList());
    }

    /** A new timeline begins if the cluster has gone back behind one of its own backups. */
    private int timeline(List<Root> earlier) {
        int last = earlier.stream().mapToInt(root -> root.extension().timeline()).max().orElse(0);
        return contradicts(
                        earlier.stream()
                                .filter(root -> root.extension().timeline() == last)
                                .map(Root::backup)
                                .toList())
                ? last + 1
                : last;
    }

    /**
     * Whether the snapshot's id was used before, or is lower than those of backups that were all
     * taken before it. One misdated backup among later ones does not count.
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
        return root.extension().timeline() == timeline
                && root.backup().isBaseOf(source.cluster(), source.snapshot());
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
                && checkpoint.map(start -> start.root.extension().full()).orElse(true);
    }

    /** The offset that the interrupted backup had reached, or 0. */
    long resumesAt() {
        return checkpoint
                .map(start -> savedBytes(start.root) / Blocks.SIZE * Blocks.SIZE)
                .orElse(0L);
    }

    /** The parts below this one come from the checkpoint. */
    private int firstBasePart() {
        return (int) Math.ceilDiv(resumesAt(), Leaf.BYTES);
    }

    /** The map to update. Call it once. */
    BackupMap map() {
        BackupMap map = base.map(Start::map).orElseGet(BackupMap::new);
        checkpoint.ifPresent(start -> map.replaceBelow(firstBasePart(), start.map));
        return map;
    }

    /** The packs of that map that are missing or damaged. */
    Set<String> unusable() {
        return Stream.concat(base.stream(), checkpoint.stream())
                .flatMap(start -> start.unusable.stream())
                .collect(Collectors.toSet());
    }

    /** Reports, in order, where the snapshot differs from {@link #map}. */
    void changes(ChangesByPart to) {
        long size = source.snapshot().sizeBytes();
        long resumed = resumesAt();
        long rest = Math.min(size, firstBasePart() * Leaf.BYTES);
        checkpoint.ifPresent(start -> {
            source.changes(start.mark, start.root.backup().size(), run -> to.add(run, 0, resumed));
            // The checkpoint may have an incomplete last block there, which was trimmed since.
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
