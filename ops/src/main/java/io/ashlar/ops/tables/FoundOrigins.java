package io.ashlar.ops.tables;

import io.ashlar.metadata.model.Origin;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Connects clones and their snapshots to the origins that come back with them. Pure. */
final class FoundOrigins {

    /** Stands for a volume itself, where a snapshot's id is expected. */
    static final long HEAD = Long.MAX_VALUE;

    private final Map<Long, Set<Long>> snapshots = new HashMap<>();
    private final Map<Long, Integer> references = new HashMap<>();

    /** A volume comes back. Call it in the order of ids: an origin is older than its clones. */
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

    private boolean comesBack(Origin origin) {
        return snapshots
                .getOrDefault(origin.volume().value(), Set.of())
                .contains(origin.snapshot().value());
    }

    /** The origin of a snapshot or of {@link #HEAD}, if it has one and that comes back. */
    Optional<Origin> of(FoundVolume volume, long snapshot) {
        return labelled(volume, snapshot).filter(this::comesBack);
    }

    /** How many volumes and snapshots have this snapshot as their origin. */
    int references(long snapshot) {
        return references.getOrDefault(snapshot, 0);
    }

    /** Says so if the volume or one of its snapshots needs an origin that does not come back. */
    Optional<String> doubt(FoundVolume volume) {
        return inheriting(volume)
                .flatMap(id ->
                        labelled(volume, id).filter(origin -> !comesBack(origin)).stream()
                                .map(origin ->
                                        "%s from snapshot %d of volume %d, which is not being recovered: inherited blocks would read as zeros"
                                                .formatted(
                                                        id == HEAD
                                                                ? "it is a clone and inherits"
                                                                : "its older snapshots inherit",
                                                        origin.snapshot().value(),
                                                        origin.volume().value())))
                .findFirst();
    }
}
