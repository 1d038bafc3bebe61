package io.ashlar.dataplane.store;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Whether a volume and its snapshots read their unwritten blocks from an origin, and from which. It
 * is part of a mirror's label. A clone that has copied its origin no longer inherits, but the
 * snapshots that were taken before still do.
 *
 * @param originVolume the origin's volume id; 0 if nothing inherits
 * @param originSnapshot the origin's snapshot id
 * @param generation as {@link Origin#generation}
 * @param lastSnapshot the highest id of a snapshot that inherits; {@link Long#MAX_VALUE} while the
 *     volume itself does. It never increases
 */
public record Lineage(long originVolume, long originSnapshot, int generation, long lastSnapshot) {

    /** Neither the volume nor any of its snapshots inherits. */
    public static final Lineage NONE = new Lineage(0, 0, 0, 0);

    /** Of a volume with this origin and these snapshots. */
    public static Lineage of(Optional<Origin> origin, List<SnapshotRow> snapshots) {
        if (origin.isPresent()) {
            return of(origin.get(), Long.MAX_VALUE);
        }
        return snapshots.stream()
                .filter(row -> row.origin().isPresent())
                .max(Comparator.comparingLong(row -> row.id().value()))
                .map(row -> of(row.origin().orElseThrow(), row.id().value()))
                .orElse(NONE);
    }

    private static Lineage of(Origin origin, long lastSnapshot) {
        return new Lineage(
                origin.volume().value(),
                origin.snapshot().value(),
                origin.generation(),
                lastSnapshot);
    }

    /** The origin of the volume itself. */
    public Optional<Origin> origin() {
        return originOf(Long.MAX_VALUE);
    }

    /** The origin of the volume's snapshot with this id. */
    public Optional<Origin> originOf(long snapshot) {
        return originVolume == 0 || snapshot > lastSnapshot
                ? Optional.empty()
                : Optional.of(
                        new Origin(
                                new VolumeId(originVolume),
                                new SnapshotId(originSnapshot),
                                generation));
    }
}
