package io.ashlar.ops.tables;

import io.ashlar.metadata.model.Origin;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Links each clone to its parent snapshot (its origin) again while the mapping tables are rebuilt
 * from devices. It does the same for snapshots of clones, which inherit blocks from a parent too.
 */
final class FoundOrigins {

    /** Used in place of a snapshot id to denote the volume's current state. */
    static final long HEAD = Long.MAX_VALUE;

    private final Map<Long, Set<Long>> snapshots = new HashMap<>();
    private final Map<Long, Integer> references = new HashMap<>();

    /** Adds a recovered volume. Call it in order of ids, so that parents precede their clones. */
    void add(FoundVolume volume) {
        inheriting(volume)
                .flatMap(id -> of(volume, id).stream())
                .forEach(origin -> references.merge(origin.snapshot().value(), 1, Integer::sum));
        snapshots.put(volume.id(), volume.snapshots().keySet());
    }

    private static Stream<Long> inheriting(FoundVolume volume) {
        return Stream.concat(Stream.of(HEAD), volume.snapshots().keySet().stream());
    }

    private static Optional<Origin> labelled(FoundVolume volume, long snapshot) {
        return volume.lineage().flatMap(lineage -> lineage.originOf(snapshot));
    }

    private boolean isRecovered(Origin origin) {
        return snapshots
                .getOrDefault(origin.volume().value(), Set.of())
                .contains(origin.snapshot().value());
    }

    /** The parent of a snapshot or of {@link #HEAD}, if it has one and that is recovered. */
    Optional<Origin> of(FoundVolume volume, long snapshot) {
        return labelled(volume, snapshot).filter(this::isRecovered);
    }

    /** The number of volumes and snapshots whose parent is this snapshot. */
    int references(long snapshot) {
        return references.getOrDefault(snapshot, 0);
    }

    /** A copy can end without a mirror, which may now be the best one that its extent has left. */
    private static boolean needsSource(FoundVolume.FoundExtent extent) {
        return extent.estimate().inSync().stream()
                .allMatch(mirror ->
                        mirror.lineage().stream()
                                .flatMap(lineage -> lineage.origin().stream())
                                .anyMatch(Origin::isExternal));
    }

    /** A warning if the volume or one of its snapshots needs a parent that is not recovered. */
    Optional<String> doubt(FoundVolume volume) {
        if (volume.extents().stream().anyMatch(FoundOrigins::needsSource)) {
            return Optional.of(
                    "its instant restore or live import had not ended: the blocks that it had not copied would read as zeros");
        }
        return inheriting(volume)
                .flatMap(id ->
                        labelled(volume, id).filter(origin -> !isRecovered(origin)).stream()
                                .map(origin ->
                                        "%s from snapshot %s of volume %s, which is not being recovered: inherited blocks would read as zeros"
                                                .formatted(
                                                        id == HEAD
                                                                ? "it is a clone and inherits"
                                                                : "its older snapshots inherit",
                                                        origin.snapshot().value(),
                                                        origin.volume().value())))
                .findFirst();
    }
}
