package io.ashlar.metadata.catalog;

import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import java.time.Duration;
import java.util.Optional;

/**
 * Adjusts exported rows when they are imported into a new metadata group. The old group may have
 * kept running after the export, so this advances the ids and epochs beyond any that the old group
 * may have allocated since.
 *
 * @param seconds the time of the import, in seconds since 1970. Epochs, and the numbers of
 *     publications (grants of a volume to a client machine), continue from this value, because it
 *     is larger than any that the old group has used
 */
public record NewBeginning(long seconds) {

    /**
     * The number of ids to skip. Devices may hold data of volumes that were created after the
     * export. That data must not be mistaken for a new volume, or be garbage-collected as if it had
     * been deleted.
     */
    private static final long ID_GAP = 1 << 20;

    /** How long deleted volumes are kept at least. One may have been undeleted since the export. */
    private static final Duration UNDELETE_GRACE = Duration.ofDays(7);

    /** Returns the row to import in place of this one. */
    public TableRow of(TableRow row) {
        return switch (row) {
            case TableRow.Cluster(ClusterRow cluster) ->
                    new TableRow.Cluster(cluster.sparing(withReservedGap(cluster.next())));
            case TableRow.Volume(VolumeRow volume) -> new TableRow.Volume(free(volume));
            case TableRow.Job(JobRow job) ->
                    new TableRow.Job(job.with(job.state().inEpoch(later(job.state().epoch()))));
            // The old group may have recorded losses that these rows lack.
            case TableRow.Extent(ExtentRow extent) ->
                    new TableRow.Extent(
                            extent.withLosses(
                                    LossHistory.unknownBefore(seconds, extent.lossyActivations())));
            case TableRow.Rewrite(RewriteRow rewrite) -> new TableRow.Rewrite(rewrite.asImported());
            case TableRow.Replication(ReplicationRow group) ->
                    new TableRow.Replication(group.with(group.state().imported()));
            case TableRow.Deleted(DeletedVolume deleted) ->
                    new TableRow.Deleted(
                            deleted.asImported()
                                    .keptUntil(UNDELETE_GRACE.plusSeconds(seconds).toMillis()));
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
