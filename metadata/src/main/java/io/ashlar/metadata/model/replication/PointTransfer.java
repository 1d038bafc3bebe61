package io.ashlar.metadata.model.replication;

import java.util.Optional;

/**
 * The copying of a point to a replica's volumes. A forced promotion copies the replica's own newest
 * point.
 *
 * @param atMillis the time of the point's content, by this cluster's clock
 * @param overMixed whether the volumes differed from their newest point when it began
 * @param cursor how far the volumes are written and flushed; empty until space is reserved
 */
public record PointTransfer(
        PointMarks source,
        long atMillis,
        long startedMillis,
        boolean overMixed,
        Optional<Cursor> cursor) {

    /**
     * The next byte to copy, and the amounts of data.
     *
     * @param volume an index in the group; the number of volumes when all are done
     */
    public record Cursor(int volume, long offset, long doneBytes, long totalBytes) {}

    public PointTransfer at(Cursor next) {
        return new PointTransfer(source, atMillis, startedMillis, overMixed, Optional.of(next));
    }
}
