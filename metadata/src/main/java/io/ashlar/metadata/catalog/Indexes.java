package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SnapshotHeir;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Maintains four indexes, which let the leader of an idle cluster find that there is no work
 * without reading every row. They are derived from the other tables, and are updated in the same
 * write.
 *
 * <ul>
 *   <li>{@code placed}: the mirrors on each device
 *   <li>{@code held}: the leases that each server holds
 *   <li>{@code unsettled}: the extents that may need work, such as a resync
 *   <li>{@code heirs}: the clones of each snapshot
 * </ul>
 */
public final class Indexes {

    private final Tables tables;

    /**
     * The volume row that was used last. It is cached because it is large, and an event may need it
     * once for each extent.
     */
    private Optional<VolumeRow> cachedVolume = Optional.empty();

    Indexes(Tables tables) {
        this.tables = tables;
    }

    /** Rebuilds all indexes, for tables that were imported or written by a version without them. */
    public static void rebuild(Tables tables) {
        List<Table<?, ?>> all =
                List.of(tables.placed(), tables.held(), tables.unsettled(), tables.heirs());
        all.forEach(Indexes::clear);
        tables.putTally(tables.tally().withVolumes(tables.names().rows().size()));
        Indexes indexes = new Indexes(tables);
        tables.volumes().scan((_, row) -> indexes.volume(Optional.empty(), Optional.of(row)));
        tables.extents().scan((_, row) -> indexes.extent(Optional.empty(), Optional.of(row)));
        tables.locations().scan((_, row) -> indexes.location(Optional.empty(), Optional.of(row)));
    }

    private static <K> void clear(Table<K, ?> index) {
        List<K> keys = new ArrayList<>();
        index.scan((key, _) -> keys.add(key));
        keys.forEach(index::remove);
    }

    /**
     * Updates the indexes after a volume's row changed. An empty value means that the row does not
     * exist.
     */
    void volume(Optional<VolumeRow> before, Optional<VolumeRow> after) {
        cachedVolume = after;
        replace(
                tables.held(),
                before.flatMap(Indexes::holderKey),
                after.flatMap(Indexes::holderKey),
                after.map(row -> row.lease().epoch()));
        replace(
                tables.heirs(),
                before.flatMap(Indexes::cloneKey),
                after.flatMap(Indexes::cloneKey),
                after.map(VolumeRow::id));
        int wanted = before.map(row -> row.policy().mirrors()).orElse(0);
        after.filter(_ -> before.isPresent())
                .filter(row -> row.policy().mirrors() != wanted)
                .ifPresentOrElse(this::settleAll, () -> after.ifPresent(this::settleFirst));
    }

    /** Re-indexes all extents after the required number of mirrors changed. */
    private void settleAll(VolumeRow volume) {
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().get(id).orElseThrow();
            settle(volume, extent);
            for (MirrorId mirror : extent.mirrors()) {
                LocationRow at = tables.locations().get(mirror).orElseThrow();
                tables.placed().put(placed(at), extentAt(at));
            }
        }
    }

    private static Optional<ServerVolume> holderKey(VolumeRow row) {
        return row.lease().holder().map(holder -> new ServerVolume(holder.server(), row.id()));
    }

    private static Optional<SnapshotHeir> cloneKey(VolumeRow row) {
        return row.origin().map(origin -> new SnapshotHeir(origin.key(), row.id()));
    }

    /** Updates the volume count after a name was added or removed. */
    void name(Optional<VolumeId> before, Optional<VolumeId> after) {
        int more = (after.isPresent() ? 1 : 0) - (before.isPresent() ? 1 : 0);
        Tally tally = tables.tally();
        tables.putTally(tally.withVolumes(tally.volumes() + more));
    }

    /** Updates the indexes after an extent's row changed. */
    void extent(Optional<ExtentRow> before, Optional<ExtentRow> after) {
        after.ifPresentOrElse(
                row -> settle(volume(row.volume()), row),
                () -> before.ifPresent(row -> markUnsettled(row.id(), row.volume(), false)));
    }

    /** Updates the indexes after a mirror was placed or removed. */
    void location(Optional<LocationRow> before, Optional<LocationRow> after) {
        replace(
                tables.placed(),
                before.map(Indexes::placed),
                after.map(Indexes::placed),
                after.map(this::extentAt));
        if (after.isEmpty()) {
            tables.putTally(tables.tally().withMirrorGone());
        }
    }

    private VolumeExtent extentAt(LocationRow row) {
        VolumeId id = tables.extents().get(row.extent()).orElseThrow().volume();
        return new VolumeExtent(id, row.extent(), volume(id).policy().mirrors());
    }

    private VolumeRow volume(VolumeId id) {
        VolumeRow row =
                cachedVolume
                        .filter(last -> last.id().equals(id))
                        .orElseGet(() -> tables.volumes().get(id).orElseThrow());
        cachedVolume = Optional.of(row);
        return row;
    }

    private static DeviceMirror placed(LocationRow row) {
        return new DeviceMirror(row.device(), row.mirror());
    }

    /**
     * Marks the clones of a newly deleted snapshot as unsettled, because they must copy its data.
     */
    void snapshot(Optional<SnapshotRow> before, Optional<SnapshotRow> after) {
        if (after.filter(SnapshotRow::deleted).isPresent()
                && before.filter(SnapshotRow::deleted).isEmpty()) {
            List<VolumeId> clones = new ArrayList<>();
            after.map(SnapshotRow::key)
                    .ifPresent(key ->
                            tables.heirs()
                                    .scan(
                                            SnapshotHeir.first(key),
                                            SnapshotHeir.last(key),
                                            (_, clone) -> clones.add(clone)));
            clones.forEach(clone -> settleFirst(tables.volumes().get(clone).orElseThrow()));
        }
    }

    private static <K, V> void replace(
            Table<K, V> index, Optional<K> before, Optional<K> after, Optional<V> row) {
        before.filter(key -> !after.equals(before)).ifPresent(index::remove);
        after.ifPresent(key -> index.put(key, row.orElseThrow()));
    }

    /**
     * Updates the unsettled index for the volume's first extent, under which work for the whole
     * volume is listed. That extent may not exist yet, because a new volume's row is written before
     * its extents.
     */
    private void settleFirst(VolumeRow volume) {
        tables.extents().get(volume.extents().getFirst()).ifPresent(row -> settle(volume, row));
    }

    private void settle(VolumeRow volume, ExtentRow row) {
        markUnsettled(
                row.id(),
                volume.id(),
                row.mirrors().size() != volume.policy().mirrors()
                        || row.inSync().size() != row.mirrors().size()
                        || !row.retiring().isEmpty()
                        || row.overridden()
                        || !row.rolledBack().isEmpty()
                        || (row.index() == 0 && concernsCoordinator(volume)));
    }

    private boolean concernsCoordinator(VolumeRow volume) {
        return volume.deleted() || volume.outgrown() || Views.mustCopyFromParent(tables, volume);
    }

    /** Removes only keys that exist, because a tombstone slows later scans as much as a row. */
    private void markUnsettled(ExtentId extent, VolumeId volume, boolean unsettled) {
        if (unsettled) {
            tables.unsettled().put(extent, volume);
        } else if (tables.unsettled().get(extent).isPresent()) {
            tables.unsettled().remove(extent);
        }
    }
}
