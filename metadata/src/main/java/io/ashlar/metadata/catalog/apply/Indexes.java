package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.FlattenRule;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SnapshotClone;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Maintains the indexes, which let the leader of an idle cluster find that there is no work without
 * reading every row. They are derived from the other tables, and are updated in the same write.
 *
 * <ul>
 *   <li>{@code placed}: the mirrors on each device
 *   <li>{@code held}: the leases that each server holds
 *   <li>{@code unsettled}: the extents that may need work, such as a resync
 *   <li>{@code heirs}: the clones of each snapshot
 *   <li>{@code published}: the volumes and snapshots of each NVMe host ({@link HostIndex})
 *   <li>{@code formerNames}: the volume that reserves each former name
 *   <li>{@code keyUse}: the number of volumes that need each master key
 *   <li>{@code missingData}: the volumes that lack data
 *   <li>{@code volumeSchedules} and {@code scheduleCounts}: see {@link ScheduleIndex}
 * </ul>
 */
public final class Indexes {
    private static final List<TableSpec<?, ?>> DERIVED =
            List.of(
                    Schema.PLACED,
                    Schema.HELD,
                    Schema.UNSETTLED,
                    Schema.CLONES,
                    Schema.PUBLISHED,
                    Schema.FORMER_NAMES,
                    Schema.KEY_USE,
                    Schema.MISSING_DATA,
                    Schema.VOLUME_SCHEDULES,
                    Schema.SCHEDULE_COUNTS);

    private final Tables tables;

    /**
     * The volume row that was used last. It is cached because it is large, and an event may need it
     * once for each extent.
     */
    private Optional<VolumeRow> cachedVolume = Optional.empty();

    /**
     * The snapshots of the parent volume that was used last. Its deletion needs them once for each
     * snapshot and each clone.
     */
    private final Map<SnapshotKey, SnapshotRow> cachedSnapshots = new TreeMap<>();

    private Optional<VolumeId> cachedParent = Optional.empty();

    Indexes(Tables tables) {
        this.tables = tables;
    }

    /** Rebuilds all indexes, for tables that were imported or written by a version without them. */
    public static void rebuild(Tables tables) {
        DERIVED.forEach(index -> clear(tables.table(index)));
        new ScheduleIndex(tables).build();
        tables.putTally(tables.tally().withVolumes(0));
        Indexes indexes = new Indexes(tables);
        tables.volumes().scan((_, row) -> indexes.volume(Optional.empty(), Optional.of(row)));
        tables.extents().scan((_, row) -> indexes.extent(Optional.empty(), Optional.of(row)));
        tables.locations().scan((_, row) -> indexes.location(Optional.empty(), Optional.of(row)));
        tables.snapshots()
                .scan((_, row) -> HostIndex.snapshot(tables, Optional.empty(), Optional.of(row)));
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
        count(before, after);
        HostIndex.volume(tables, before, after);
        indexFormerNames(before, after);
        replace(
                tables.table(Schema.MISSING_DATA),
                before.flatMap(Indexes::lackingData),
                after.flatMap(Indexes::lackingData),
                after.map(VolumeRow::id));
        countKeys(
                ofUser(before).flatMap(KeyHolders::needed),
                ofUser(after).flatMap(KeyHolders::needed));
        replace(
                tables.table(Schema.HELD),
                before.flatMap(Indexes::holderKey),
                after.flatMap(Indexes::holderKey),
                after.map(row -> row.lease().epoch()));
        replace(
                tables.table(Schema.CLONES),
                before.flatMap(Indexes::cloneKey),
                after.flatMap(Indexes::cloneKey),
                after.map(VolumeRow::id));
        int wanted = before.map(row -> row.policy().mirrors()).orElse(0);
        after.filter(_ -> before.isPresent())
                .filter(row -> row.policy().mirrors() != wanted)
                .ifPresentOrElse(this::settleAll, () -> after.ifPresent(this::settleFirst));
        if (before.isPresent() && after.isPresent() && affectsClones(before.get(), after.get())) {
            VolumeId id = after.get().id();
            settleClones(SnapshotKey.first(id), SnapshotKey.last(id));
            if (after.get().policy().mirrors() != wanted) {
                settleDescendants(id);
            }
        }
    }

    /**
     * Re-indexes the clones that may read a volume's snapshots through other snapshots. No index
     * leads to them, so this visits the clones of all snapshots that have an origin.
     */
    private void settleDescendants(VolumeId volume) {
        if (Views.snapshots(tables, volume).stream().anyMatch(row -> row.references() > 0)) {
            Views.findSnapshots(tables, row -> row.deleted() && row.origin().isPresent())
                    .forEach(row -> settleClones(row.key(), row.key()));
        }
    }

    /** Whether a change of a volume can change what {@link FlattenRule} decides for its clones. */
    private static boolean affectsClones(VolumeRow before, VolumeRow after) {
        return before.deleted() != after.deleted()
                || before.policy().mirrors() != after.policy().mirrors();
    }

    /** Re-indexes all extents after the required number of mirrors changed. */
    private void settleAll(VolumeRow volume) {
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().require(id);
            settle(volume, extent);
            for (MirrorId mirror : extent.mirrors()) {
                LocationRow at = tables.locations().require(mirror);
                tables.put(Schema.PLACED, placed(at), extentAt(at));
            }
        }
    }

    private void indexFormerNames(Optional<VolumeRow> before, Optional<VolumeRow> after) {
        List<String> old = before.map(VolumeRow::formerNames).orElse(List.of());
        if (!old.equals(after.map(VolumeRow::formerNames).orElse(List.of()))) {
            old.forEach(tables.table(Schema.FORMER_NAMES)::remove);
            after.ifPresent(row ->
                    row.formerNames()
                            .forEach(name -> tables.put(Schema.FORMER_NAMES, name, row.id())));
        }
    }

    private void countKeys(Optional<MasterId> before, Optional<MasterId> after) {
        if (!before.equals(after)) {
            before.ifPresent(master -> countKey(master, -1));
            after.ifPresent(master -> countKey(master, 1));
        }
    }

    private void countKey(MasterId master, int more) {
        Table<String, Long> index = tables.table(Schema.KEY_USE);
        long volumes = index.get(master.toString()).orElse(0L) + more;
        if (volumes > 0) {
            index.put(master.toString(), volumes);
        } else {
            index.remove(master.toString());
        }
    }

    private static Optional<ServerVolume> holderKey(VolumeRow row) {
        return row.lease().holder().map(holder -> new ServerVolume(holder.server(), row.id()));
    }

    private static Optional<SnapshotClone> cloneKey(VolumeRow row) {
        return row.parent().map(origin -> new SnapshotClone(origin.key(), row.id()));
    }

    /** Updates the count of the volumes that are not deleted. */
    private void count(Optional<VolumeRow> before, Optional<VolumeRow> after) {
        int more = counted(after) - counted(before);
        if (more != 0) {
            Tally tally = tables.tally();
            tables.putTally(tally.withVolumes(tally.volumes() + more));
        }
    }

    private static int counted(Optional<VolumeRow> volume) {
        return ofUser(volume).filter(VolumeRow::live).isPresent() ? 1 : 0;
    }

    private static Optional<VolumeRow> ofUser(Optional<VolumeRow> volume) {
        return volume.filter(row -> !DrillVolume.isName(row.name()));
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
                tables.table(Schema.PLACED),
                before.map(Indexes::placed),
                after.map(Indexes::placed),
                after.map(this::extentAt));
        if (after.isEmpty()) {
            tables.putTally(tables.tally().withMirrorGone());
        }
    }

    private VolumeExtent extentAt(LocationRow row) {
        VolumeId id = tables.extents().require(row.extent()).volume();
        return new VolumeExtent(id, row.extent(), volume(id).policy().mirrors());
    }

    private VolumeRow volume(VolumeId id) {
        VolumeRow row =
                cachedVolume
                        .filter(last -> last.id().equals(id))
                        .orElseGet(() -> tables.volumes().require(id));
        cachedVolume = Optional.of(row);
        return row;
    }

    private List<SnapshotRow> snapshots(VolumeId parent) {
        if (!cachedParent.equals(Optional.of(parent))) {
            cachedParent = Optional.of(parent);
            cachedSnapshots.clear();
            Views.snapshots(tables, parent).forEach(row -> cachedSnapshots.put(row.key(), row));
        }
        return List.copyOf(cachedSnapshots.values());
    }

    private static DeviceMirror placed(LocationRow row) {
        return new DeviceMirror(row.device(), row.mirror());
    }

    /**
     * Updates the indexes after a snapshot's row changed, which may affect whether clones must copy
     * their parent's data.
     */
    void snapshot(Optional<SnapshotRow> before, Optional<SnapshotRow> after) {
        HostIndex.snapshot(tables, before, after);
        Optional<SnapshotKey> changed = after.or(() -> before).map(SnapshotRow::key);
        if (changed.map(SnapshotKey::volume).equals(cachedParent)) {
            before.ifPresent(row -> cachedSnapshots.remove(row.key()));
            after.ifPresent(row -> cachedSnapshots.put(row.key(), row));
        }
        if (changed.isEmpty() || !hasClones(changed.get().volume())) {
            return;
        }
        SnapshotKey key = changed.get();
        VolumeRow volume = volume(key.volume());
        List<SnapshotRow> rows = new ArrayList<>(snapshots(key.volume()));
        Set<SnapshotKey> releasedNow = FlattenRule.toRelease(volume, rows);
        rows.removeIf(row -> row.key().equals(key));
        before.ifPresent(rows::add);
        Set<SnapshotKey> releasedBefore = FlattenRule.toRelease(volume, rows);

        Set<SnapshotKey> affected = new TreeSet<>(releasedNow);
        affected.addAll(releasedBefore);
        affected.removeIf(each -> releasedNow.contains(each) && releasedBefore.contains(each));
        if (after.filter(SnapshotRow::deleted).isPresent()
                && before.filter(SnapshotRow::deleted).isEmpty()) {
            affected.add(key);
        }
        affected.forEach(each -> settleClones(each, each));
    }

    private boolean hasClones(VolumeId volume) {
        return !tables.table(Schema.CLONES)
                .page(
                        SnapshotClone.first(SnapshotKey.first(volume)),
                        SnapshotClone.last(SnapshotKey.last(volume)),
                        1)
                .isEmpty();
    }

    /** Re-indexes the clones of a range of snapshots. */
    private void settleClones(SnapshotKey first, SnapshotKey last) {
        for (VolumeId clone :
                tables.table(Schema.CLONES)
                        .rows(SnapshotClone.first(first), SnapshotClone.last(last))) {
            settleFirst(tables.volumes().require(clone));
        }
    }

    private static Optional<VolumeId> lackingData(VolumeRow row) {
        return Optional.of(row.id())
                .filter(_ -> row.live() && row.labels().containsKey(MissingData.LABEL));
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
                        || (row.index() == 0
                                && (concernsCoordinator(volume)
                                        || (volume.live()
                                                && volume.policy().minCopiesDeferred()))));
    }

    private boolean concernsCoordinator(VolumeRow volume) {
        return volume.needsTrim()
                || (volume.deleted() && volume.lease().holder().isPresent())
                || volume.outgrown()
                || FlattenRule.mustCopy(tables, volume, this::snapshots);
    }

    /** Removes only keys that exist, because a tombstone slows later scans as much as a row. */
    private void markUnsettled(ExtentId extent, VolumeId volume, boolean unsettled) {
        if (unsettled) {
            tables.put(Schema.UNSETTLED, extent, volume);
        } else if (tables.unsettled().get(extent).isPresent()) {
            tables.remove(Schema.UNSETTLED, extent);
        }
    }
}
