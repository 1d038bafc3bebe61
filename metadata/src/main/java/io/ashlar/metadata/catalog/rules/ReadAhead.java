package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the extents and snapshots of volumes that are visited in the order of their ids. A page
 * costs less than a lookup for each row. Not thread-safe.
 */
final class ReadAhead {

    private static final int PAGE = 128;
    private static final SnapshotKey LAST_SNAPSHOT = SnapshotKey.last(new VolumeId(Long.MAX_VALUE));

    private final TablesView tables;
    private final Map<ExtentId, ExtentRow> extents = new HashMap<>();
    private final Deque<Map.Entry<SnapshotKey, SnapshotRow>> snapshots = new ArrayDeque<>();
    private boolean moreSnapshots = true;

    ReadAhead(TablesView tables) {
        this.tables = tables;
    }

    /**
     * Returns an extent of a volume. Those that were added later are outside the order, and are
     * read singly.
     */
    ExtentRow extent(VolumeRow volume, int index) {
        ExtentId id = volume.extents().get(index);
        if (!extents.containsKey(id) && id.value() == volume.extents().getFirst().value() + index) {
            extents.clear();
            tables.extents()
                    .page(id, new ExtentId(Long.MAX_VALUE), PAGE)
                    .forEach(entry -> extents.put(entry.getKey(), entry.getValue()));
        }
        ExtentRow row = extents.get(id);
        return row != null ? row : tables.extents().require(id);
    }

    /** Returns all snapshots of a volume, oldest first. */
    List<SnapshotRow> snapshots(VolumeId volume) {
        List<SnapshotRow> rows = new ArrayList<>();
        while (hasNext(volume, rows)
                && snapshots.element().getKey().volume().compareTo(volume) <= 0) {
            SnapshotRow row = snapshots.remove().getValue();
            if (row.volume().equals(volume)) {
                rows.add(row);
            }
        }
        return rows;
    }

    private boolean hasNext(VolumeId volume, List<SnapshotRow> read) {
        if (snapshots.isEmpty() && moreSnapshots) {
            SnapshotKey from =
                    read.isEmpty()
                            ? SnapshotKey.first(volume)
                            : new SnapshotKey(
                                    volume, new SnapshotId(read.getLast().id().value() + 1));
            snapshots.addAll(tables.snapshots().page(from, LAST_SNAPSHOT, PAGE));
            moreSnapshots = snapshots.size() == PAGE;
        }
        return !snapshots.isEmpty();
    }
}
