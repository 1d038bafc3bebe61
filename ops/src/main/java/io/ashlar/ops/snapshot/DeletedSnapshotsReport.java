package io.ashlar.ops.snapshot;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/** The deleted snapshots that still take space, because clones read from them. */
public record DeletedSnapshotsReport(List<Snapshot> snapshots) implements Report {

    /** The most names that one table cell shows. */
    private static final int SHOWN = 5;

    /**
     * One deleted snapshot.
     *
     * @param name the name that it had, which another snapshot may have now
     * @param size the size of the volume in bytes when the snapshot was taken
     * @param volumeDeleted whether its volume is deleted too
     * @param usedBy the clones, and the snapshots of clones as VOLUME@NAME, whose parent it is
     */
    public record Snapshot(
            String volume,
            String name,
            long id,
            long size,
            boolean volumeDeleted,
            List<String> usedBy) {}

    @Override
    public String text() {
        TextTable table = new TextTable("DELETED SNAPSHOT", "SIZE", "VOLUME", "USED BY");
        for (Snapshot s : snapshots) {

            table.row(
                    new SnapshotName(s.volume, s.name),
                    new ByteSize(s.size),
                    s.volumeDeleted ? "deleted" : "exists",
                    cell(s.usedBy));
        }
        return table.toString();
    }

    /** Formats the first few names, and counts the others. */
    public static String cell(List<String> names) {
        int shown = Math.min(SHOWN, names.size());
        return String.join(", ", names.subList(0, shown))
                + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "");
    }
}
