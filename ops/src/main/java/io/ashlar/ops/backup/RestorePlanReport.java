package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.ArrayList;
import java.util.List;

/**
 * What the restore of a cluster is about to do.
 *
 * @param cluster the id of the cluster that made the backups; empty if they do not record it
 * @param recordedAt the time of the cluster's record; empty if the store has none
 * @param volumes those that this cluster lacks
 * @param leftOut those that are not expected back
 * @param missing those that should be restored, but cannot be
 * @param neededBytes the data of all mirrors, before compression
 */
public record RestorePlanReport(
        String cluster,
        String recordedAt,
        List<PlannedVolume> volumes,
        List<OmittedVolume> leftOut,
        List<OmittedVolume> missing,
        long neededBytes,
        long freeBytes,
        List<String> notes)
        implements Report {

    /**
     * A volume to restore.
     *
     * @param backup as {@code VOLUME@NAME}
     * @param at the instant of its content
     */
    public record PlannedVolume(
            String name, String backup, String at, long dataBytes, int mirrors) {}

    /** A volume that is not restored. */
    public record OmittedVolume(String name, String reason) {}

    @Override
    public String text() {
        List<String> lines = new ArrayList<>();
        if (!cluster.isEmpty()) {
            lines.add(
                    "cluster "
                            + cluster
                            + (recordedAt.isEmpty() ? "" : ", last changed at " + recordedAt));
        }
        TextTable table = new TextTable("VOLUME", "INSTANT", "DATA", "MIRRORS", "BACKUP");
        volumes.forEach(each ->
                table.row(
                        each.name,
                        each.at,
                        new ByteSize(each.dataBytes),
                        each.mirrors,
                        each.backup));
        if (!table.isEmpty()) {
            lines.add(table.toString());
        }
        leftOut.forEach(each -> lines.add("left out " + each.name + ": " + each.reason));
        missing.forEach(each -> lines.add("cannot restore " + each.name + ": " + each.reason));
        lines.add(
                "space: %s needed, %s free"
                        .formatted(new ByteSize(neededBytes), new ByteSize(freeBytes)));
        notes.forEach(note -> lines.add("note: " + note));
        return String.join("\n", lines);
    }
}
