package io.ashlar.ops.console;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.snapshot.SnapshotsReport;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The newest snapshots, newest first.
 *
 * @param total the number of snapshots in the cluster, including those kept from deleted volumes
 */
record SnapshotSummary(List<SnapshotsReport.Snapshot> newest, long total) {

    static final int SHOWN = 10;

    /** Reads all snapshots, and holds no more than one answer of the group. */
    static Scanned read(MetadataClient metadata) {
        TreeSet<SnapshotRow> newest =
                new TreeSet<>(
                        Comparator.comparingLong(SnapshotRow::atMillis)
                                .thenComparing(SnapshotRow::id)
                                .reversed());
        long total = 0;
        Optional<SnapshotKey> after = Optional.empty();
        boolean more = true;
        while (more) {
            Query query = new Query.ListSnapshots("", after, SnapshotPages.PAGE);
            List<SnapshotRow> page = metadata.ask(query, Answer.Snapshots.class).snapshots();
            more = page.size() == SnapshotPages.PAGE;
            total += page.size();
            for (SnapshotRow row : page) {
                after = Optional.of(row.key());
                newest.add(row);
                if (newest.size() > SHOWN) {
                    newest.pollLast();
                }
            }
        }
        Map<VolumeId, String> names =
                metadata.names(newest.stream().map(SnapshotRow::volume).toList());
        SnapshotsReport report = SnapshotsReport.of(names, List.copyOf(newest), Instant.now());
        return Scanned.json(
                new SnapshotSummary(report.snapshots(), total),
                total + (long) Scanned.ROWS_PER_LOOKUP * names.size());
    }
}
