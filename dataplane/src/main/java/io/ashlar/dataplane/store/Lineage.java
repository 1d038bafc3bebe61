package io.ashlar.dataplane.store;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Identifies the parent snapshot (the "origin") from which a clone and its snapshots read the
 * blocks that the clone has not written. A device stores the lineage with each mirror, in its
 * {@code MirrorLabel}. Once a clone has copied all of its parent's data, the volume itself no
 * longer reads from the parent, but snapshots taken before that still do.
 *
 * @param originVolume the parent's volume id, or 0 if neither the volume nor any of its snapshots
 *     reads from a parent
 * @param originSnapshot the parent's snapshot id
 * @param generation the depth of the clone chain; see {@link Origin#generation}
 * @param lastSnapshot the highest id of a snapshot that reads from the parent, or {@link
 *     Long#MAX_VALUE} while the volume itself still does; it never increases
 * @param originExtents the number of extents in the parent snapshot, or 0 if unknown
 * @param originCut the epoch and sequence number at which the parent snapshot was taken. Each
 *     extent has its own value; a mirror of the clone's extent N stores the value for the parent's
 *     extent N. If taking the snapshot was retried, all attempts have the same snapshot id, and
 *     this value identifies the one that succeeded. It is {@link Position#START} if the parent has
 *     no extent N, or if the value is unknown
 */
public record Lineage(
        long originVolume,
        long originSnapshot,
        int generation,
        long lastSnapshot,
        int originExtents,
        Position originCut) {

    /** The lineage if neither the volume nor any of its snapshots inherits. */
    public static final Lineage NONE = new Lineage(0, 0, 0, 0);

    /** Creates a lineage in which the parent's snapshot point is unknown. */
    public Lineage(long originVolume, long originSnapshot, int generation, long lastSnapshot) {
        this(originVolume, originSnapshot, generation, lastSnapshot, 0, Position.START);
    }

    /** Returns the lineage of a volume with this parent and these snapshots. */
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

    /** Returns a copy with the parent's extent count and snapshot point. */
    public Lineage withOriginCut(int extents, Position cut) {
        return new Lineage(originVolume, originSnapshot, generation, lastSnapshot, extents, cut);
    }

    /** Returns a copy for one extent, given the parent's snapshot points in all extents. */
    public Lineage inExtent(int index, List<ExtentCut> cuts) {
        if (originVolume == 0) {
            return this;
        }
        return withOriginCut(
                cuts.size(),
                index < cuts.size()
                        ? new Position(cuts.get(index).epoch(), cuts.get(index).seq())
                        : Position.START);
    }

    /** Returns whether {@link #originExtents} and {@link #originCut} are known. */
    public boolean knowsOriginCut() {
        return originExtents > 0;
    }

    /** Returns the parent of the volume itself. */
    public Optional<Origin> origin() {
        return originOf(Long.MAX_VALUE);
    }

    /** Returns the parent of the volume's snapshot with this id. */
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
