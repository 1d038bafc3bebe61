package io.ashlar.ops.volume;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.snapshot.DeletedSnapshotsReport;
import java.util.List;
import java.util.Optional;

/** The deleted volumes that still take space, because they can be undeleted or have snapshots. */
public record DeletedVolumesReport(List<Volume> volumes) implements Report {

    /**
     * One deleted volume.
     *
     * @param name the name that it had; if it has no snapshots, another volume may have it now
     * @param size its size in bytes, which still counts as allocated
     * @param snapshots the names of the snapshots that were kept
     * @param usedBy the clones, and the snapshots of clones as VOLUME@NAME, that read from it
     * @param reference the text that names it in commands: its name, or NAME~ID once that is free
     * @param deletedAt when it was deleted; empty unless it can be undeleted
     * @param expiresAt when its undelete period ends
     */
    public record Volume(
            String name,
            long id,
            long size,
            int mirrors,
            List<String> snapshots,
            List<String> usedBy,
            String reference,
            Optional<String> deletedAt,
            Optional<String> expiresAt) {}

    @Override
    public String text() {
        TextTable table =
                new TextTable("DELETED VOLUME", "ID", "SIZE", "MIRRORS", "SNAPSHOTS", "USED BY");
        for (Volume v : volumes) {
            table.row(
                    v.reference,
                    v.id,
                    new ByteSize(v.size),
                    v.mirrors,
                    DeletedSnapshotsReport.cell(v.snapshots),
                    DeletedSnapshotsReport.cell(v.usedBy));
        }
        TextTable times = new TextTable("CAN BE UNDELETED", "DELETED AT", "EXPIRES AT");
        List<Volume> recoverable = volumes.stream().filter(v -> v.expiresAt.isPresent()).toList();
        recoverable.forEach(
                v -> times.row(v.reference, v.deletedAt.orElseThrow(), v.expiresAt.orElseThrow()));
        return table + (recoverable.isEmpty() ? "" : "\n\n" + times);
    }
}
