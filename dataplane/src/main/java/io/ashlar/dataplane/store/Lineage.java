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
 * Whether a volume and its snapshots read their unwritten blocks from an origin, and from which. It
 * is part of a mirror's label. A clone that has copied its origin no longer inherits, but the
 * snapshots that were taken before still do.
 *
 * @param originVolume the origin's volume id; 0 if nothing inherits
 * @param originSnapshot the origin's snapshot id
 * @param generation as {@link Origin#generation}
 * @param lastSnapshot the highest id of a snapshot that inherits; {@link Long#MAX_VALUE} while the
 *     volume itself does. It never increases
 * @param originExtents how many extents the origin's snapshot has; 0 if that is not known
 * @param originCut the snapshot's position in the origin's extent with this mirror's index, which
 *     tells it from an abandoned attempt; {@link Position#START} if there is none, or it is not
 *     known
 */
public record Lineage(
        long originVolume,
        long originSnapshot,
        int generation,
        long lastSnapshot,
        int originExtents,
        Position originCut) {

    /** Neither the volume nor any of its snapshots inherits. */
    public static final Lineage NONE = new Lineage(0, 0, 0, 0);

    /** Without the position of the origin's snapshot. */
    public Lineage(long originVolume, long originSnapshot, int generation, long lastSnapshot) {
        this(originVolume, originSnapshot, generation, lastSnapshot, 0, Position.START);
    }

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

    /** The same with the position of the origin's snapshot. */
    public Lineage withOriginCut(int extents, Position cut) {
        return new Lineage(originVolume, originSnapshot, generation, lastSnapshot, extents, cut);
    }

    /** The same for the extent with this index, given all cuts of the origin's snapshot. */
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

    /** Whether {@link #originExtents} and {@link #originCut} are known. */
    public boolean knowsOriginCut() {
        return originExtents > 0;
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
