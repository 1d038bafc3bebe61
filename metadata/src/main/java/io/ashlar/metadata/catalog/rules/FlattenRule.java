package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Decides which clones must copy their parent's data. A deleted parent snapshot is normally kept,
 * so that its clones go on sharing its blocks.
 */
public final class FlattenRule {

    /** The maximum number of snapshots of a volume, including deleted ones that are kept. */
    public static final int MAX_SNAPSHOTS = 250;

    /** Above this many snapshots, deleted ones are released to leave space for new ones. */
    private static final int RELEASE_ABOVE = 225;

    private FlattenRule() {}

    /**
     * Whether a clone must copy its parent's data: on request, if the parent is an external source,
     * if its chain is too deep, or if the parent is deleted and either is {@link #toRelease}, or it
     * or an ancestor has fewer mirrors than the clone.
     */
    public static boolean mustCopy(TablesView tables, VolumeRow volume) {
        return mustCopy(tables, volume, parent -> Views.snapshots(tables, parent));
    }

    /** Like {@link #mustCopy(TablesView, VolumeRow)}, for a caller that caches snapshots. */
    public static boolean mustCopy(
            TablesView tables, VolumeRow volume, Function<VolumeId, List<SnapshotRow>> snapshots) {
        if (volume.origin().isEmpty()) {
            return false;
        }
        Origin origin = volume.origin().get();
        if (volume.flattening() || origin.isExternal() || origin.remote()) {
            return true;
        }
        if (!tables.snapshots().require(origin.key()).deleted()) {
            return false;
        }
        VolumeRow parent = tables.volumes().require(origin.volume());
        // A parent that is no longer listed must not lower the clone's redundancy.
        return fewestMirrors(tables, origin) < volume.policy().mirrors()
                || toRelease(parent, snapshots.apply(parent.id())).contains(origin.key());
    }

    /**
     * Whether enough mirrors have the copied data for a clone to leave its origin (H29). A mirror
     * that is out of sync lacks that data, and cannot be promoted afterwards until it is resynced.
     */
    public static boolean mayLeaveOrigin(TablesView tables, VolumeRow volume) {
        return Views.extents(tables, volume)
                .allMatch(extent ->
                        extent.inSync().containsAll(extent.mirrors())
                                || (endsWithMinimumCopies(tables, volume)
                                        && Availability.copies(
                                                        tables,
                                                        Availability.online(tables, extent)
                                                                .stream())
                                                >= volume.policy().minCopies()));
    }

    /**
     * Whether a copy ends without the mirrors that are out of sync. A clone loses nothing by
     * waiting for them, but a volume with an external source can have no snapshots and backups
     * meanwhile. Peers of release 0.3.0 would apply an override that has raced with the end.
     */
    public static boolean endsWithMinimumCopies(TablesView tables, VolumeRow volume) {
        return volume.hasSource() && tables.version().isAtLeast(ClusterVersion.V0_4_0);
    }

    /** Returns the lowest mirror count of a snapshot and its ancestors. */
    private static int fewestMirrors(TablesView tables, Origin origin) {
        int own = tables.volumes().require(origin.volume()).policy().mirrors();
        return tables.snapshots()
                .require(origin.key())
                .origin()
                .map(ancestor -> Math.min(own, fewestMirrors(tables, ancestor)))
                .orElse(own);
    }

    /**
     * Returns the deleted snapshots of a volume that are not worth keeping.
     *
     * @param snapshots all snapshots of the volume
     */
    public static Set<SnapshotKey> toRelease(VolumeRow volume, List<SnapshotRow> snapshots) {
        int count =
                sharesNothing(volume, snapshots) || snapshots.size() >= MAX_SNAPSHOTS
                        ? snapshots.size()
                        : Math.max(0, snapshots.size() - RELEASE_ABOVE);
        return snapshots.stream()
                .filter(SnapshotRow::deleted)
                .sorted(
                        Comparator.comparingInt(SnapshotRow::references)
                                .thenComparing(SnapshotRow::key))
                .limit(count)
                .map(SnapshotRow::key)
                .collect(Collectors.toSet());
    }

    /**
     * Whether a single clone is all that uses the volume's blocks. Its copy then takes no more
     * space than it frees, unless it includes blocks of an ancestor, which others may share.
     */
    private static boolean sharesNothing(VolumeRow volume, List<SnapshotRow> snapshots) {
        return volume.deleted()
                && snapshots.size() == 1
                && snapshots.getFirst().references() == 1
                && snapshots.getFirst().origin().isEmpty();
    }
}
