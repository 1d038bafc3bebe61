package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lists snapshots in key order. */
public final class SnapshotLists {

    /** The number of rows read at a time, which bounds the memory of a filtered scan. */
    private static final int PAGE_ROWS = 1000;

    private static final SnapshotKey FIRST = SnapshotKey.first(new VolumeId(1));
    private static final SnapshotKey LAST = SnapshotKey.last(new VolumeId(Long.MAX_VALUE));

    private SnapshotLists() {}

    public static Answer answer(TablesView tables, Query.ListSnapshots q) {
        int most = q.most() == 0 ? Integer.MAX_VALUE : q.most();
        List<SnapshotRow> found = new ArrayList<>();
        SnapshotKey from = q.after().map(SnapshotKey::next).orElse(FIRST);
        boolean anyDeleted = !DeletionRule.page(tables, "", "", 1).isEmpty();
        Map<VolumeId, Boolean> hidden = new HashMap<>();
        while (true) {
            List<Map.Entry<SnapshotKey, SnapshotRow>> rows =
                    tables.snapshots().page(from, LAST, PAGE_ROWS);
            for (Map.Entry<SnapshotKey, SnapshotRow> entry : rows) {
                SnapshotRow row = entry.getValue();
                if (!row.deleted()
                        && (q.name().isEmpty() || q.name().equals(row.name()))
                        && !(anyDeleted
                                && hidden.computeIfAbsent(
                                        row.volume(),
                                        id -> DeletionRule.hidesSnapshots(tables, id)))) {
                    found.add(row.taken(row.cuts().stream().limit(1).toList()));
                }
                if (found.size() == most) {
                    return new Answer.Snapshots(found);
                }
            }
            if (rows.size() < PAGE_ROWS) {
                return new Answer.Snapshots(found);
            }
            from = rows.getLast().getKey().next();
        }
    }
}
