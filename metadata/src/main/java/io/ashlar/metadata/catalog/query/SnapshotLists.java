package io.ashlar.metadata.catalog.query;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.FoundSnapshot;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the snapshots of all volumes. */
public final class SnapshotLists {
    private static final int MAX_VOLUMES = 1000;
    private static final int MAX_EXAMINED = 5000;
    private static final long MAX_LABEL_BYTES = 1 << 20;

    /** The last volume and the id of its last snapshot that a page has covered. */
    private static final Pattern CURSOR = Pattern.compile("([^@]*)@(\\d{1,18})");

    /** The number of rows read at a time, which bounds the memory of a filtered scan. */
    private static final int PAGE_ROWS = 1000;

    private static final SnapshotKey FIRST = SnapshotKey.first(new VolumeId(1));
    private static final SnapshotKey LAST = SnapshotKey.last(new VolumeId(Long.MAX_VALUE));

    private SnapshotLists() {}

    /** Lists snapshots in key order. */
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

    /**
     * Lists snapshots by the names of their volumes. The work and the size of each answer are
     * bounded.
     */
    public static Answer find(TablesView tables, Query.FindSnapshots q) {
        String stem = q.prefix().split("@", 2)[0];
        String last = stem.equals(q.prefix()) ? stem + Character.MAX_VALUE : stem;
        Matcher cursor = CURSOR.matcher(q.after().isEmpty() ? stem + "@0" : q.after());
        if (!cursor.matches()
                || cursor.group(1).compareTo(stem) < 0
                || cursor.group(1).compareTo(last) > 0) {
            throw Refusal.invalid("the cursor is not from a page of this list");
        }
        List<Map.Entry<String, VolumeId>> volumes =
                tables.names().page(cursor.group(1), last, MAX_VOLUMES);
        List<FoundSnapshot> found = new ArrayList<>();
        long labelBytes = 0;
        int examined = 0;
        String next = "";
        for (Map.Entry<String, VolumeId> volume : volumes) {
            String name = volume.getKey();
            long after = name.equals(cursor.group(1)) ? Long.parseLong(cursor.group(2)) : 0;
            next = name + "@" + after;
            for (SnapshotRow row : Views.namedSnapshots(tables, volume.getValue())) {
                if (row.id().value() <= after) {
                    continue;
                }
                if (found.size() >= Math.max(1, q.most())
                        || examined++ == MAX_EXAMINED
                        || labelBytes >= MAX_LABEL_BYTES) {
                    return new Answer.FoundSnapshots(found, next);
                }
                if (matches(q, name, row)) {
                    found.add(describe(tables, name, row));
                    labelBytes += Labels.bytes(found.getLast().labels());
                }
                next = name + "@" + row.id().value();
            }
        }
        return new Answer.FoundSnapshots(found, volumes.size() == MAX_VOLUMES ? next : "");
    }

    private static boolean matches(Query.FindSnapshots q, String volume, SnapshotRow row) {
        return (volume + "@" + row.name()).startsWith(q.prefix())
                && (q.id() == 0
                        || q.id() == row.id().value()
                        || row.group()
                                .filter(group -> group.first().value() == q.id())
                                .isPresent());
    }

    private static FoundSnapshot describe(TablesView tables, String volume, SnapshotRow row) {
        return new FoundSnapshot(
                volume,
                row.taken(row.cuts().stream().limit(1).toList())
                        .withPublications(Publications.NONE),
                Views.labels(tables, row.key()));
    }
}
