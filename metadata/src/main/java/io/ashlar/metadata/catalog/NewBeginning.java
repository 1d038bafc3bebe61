package io.ashlar.metadata.catalog;

import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.Optional;

/**
 * What becomes of rows with which a group begins anew. The old group may have gone on after they
 * were written, and given out numbers that they do not have: those must never be given out again.
 *
 * @param seconds since 1970. Every epoch, and the number of every change, that the old group gave
 *     out is below it
 */
public record NewBeginning(long seconds) {

    /**
     * Ids that are left out: what a device holds of a volume that these rows do not have must never
     * be taken for a part of another, nor be given up as if it had been deleted.
     */
    private static final long ID_GAP = 1 << 20;

    /** The row that takes the place of this one. */
    public TableRow of(TableRow row) {
        return switch (row) {
            case TableRow.Cluster(ClusterRow cluster) ->
                    new TableRow.Cluster(cluster.sparing(withReservedGap(cluster.next())));
            case TableRow.Volume(VolumeRow volume) -> new TableRow.Volume(free(volume));
            case TableRow.Job(JobRow job) ->
                    new TableRow.Job(job.with(job.state().inEpoch(later(job.state().epoch()))));
            // The old group may have seen losses that these rows do not have.
            case TableRow.Extent(ExtentRow extent) ->
                    new TableRow.Extent(extent.withLosses(LossHistory.NONE));
            default -> row;
        };
    }

    private static Counters withReservedGap(Counters next) {
        return new Counters(
                next.nextVolume() + ID_GAP, next.nextExtent() + ID_GAP, next.nextMirror() + ID_GAP);
    }

    private VolumeRow free(VolumeRow volume) {
        Publications now = volume.publications();
        return volume.withLease(new Lease(later(volume.lease().epoch()), Optional.empty()))
                .withPublications(new Publications(later(now.changes()), now.rows()));
    }

    private long later(long number) {
        return Math.max(number + 1, seconds);
    }
}
