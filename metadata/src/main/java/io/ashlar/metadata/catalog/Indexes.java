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
 * Keeps the indexes by which a group at rest finds that there is nothing to do without reading
 * every row: {@code placed}, {@code held}, {@code unsettled} and {@code heirs}. They follow from
 * other rows alone, and change with them.
 */
public final class Indexes {

    private final Tables tables;

    /** The last one that was needed: it is long, and one event has all its extents. */
    private Optional<VolumeRow> cachedVolume = Optional.empty();

    Indexes(Tables tables) {
        this.tables = tables;
    }

    /** Makes them anew, for tables of a version that does not know them. */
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

    /** A volume's row has changed; empty where there is none. */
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

    /** Each extent is to have more mirrors than before, or fewer. */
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

    /** A name was given to a volume, or is free. */
    void name(Optional<VolumeId> before, Optional<VolumeId> after) {
        int more = (after.isPresent() ? 1 : 0) - (before.isPresent() ? 1 : 0);
        Tally tally = tables.tally();
        tables.putTally(tally.withVolumes(tally.volumes() + more));
    }

    /** An extent's row has changed. */
    void extent(Optional<ExtentRow> before, Optional<ExtentRow> after) {
        after.ifPresentOrElse(
                row -> settle(volume(row.volume()), row),
                () -> before.ifPresent(row -> markUnsettled(row.id(), row.volume(), false)));
    }

    /** A mirror was placed, or is gone. */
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

    /** A snapshot's row has changed: without its name, its clones are to copy from it. */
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

    /** A volume's row is put before those of its extents. */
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

    /** Removes only what is there: a removal costs later scans as much as a row. */
    private void markUnsettled(ExtentId extent, VolumeId volume, boolean unsettled) {
        if (unsettled) {
            tables.unsettled().put(extent, volume);
        } else if (tables.unsettled().get(extent).isPresent()) {
            tables.unsettled().remove(extent);
        }
    }
}
