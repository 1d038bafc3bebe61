package io.ashlar.ops.snapshot;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/**
 * The differences between two snapshots of a volume.
 *
 * @param from the earlier snapshot, or its mark
 * @param to the later snapshot
 * @param size the size of the later snapshot in bytes
 * @param changed the changed bytes, counted in whole blocks
 * @param mark the mark of {@code to}, for a later diff
 * @param runs the changed ranges, ordered by offset
 */
public record SnapshotDiffReport(
        String from, String to, long size, long changed, String mark, List<Run> runs)
        implements Report {

    /** The number of ranges in the text output. The JSON output has all of them. */
    private static final int MAX_SHOWN = 20;

    /**
     * A changed range.
     *
     * @param zero whether it contains only zeros in the later snapshot
     */
    public record Run(long offset, long length, boolean zero) {}

    @Override
    public String text() {
        TextTable table = new TextTable("OFFSET", "LENGTH", "NOW");
        runs.stream()
                .limit(MAX_SHOWN)
                .forEach(run ->
                        table.row(
                                run.offset, new ByteSize(run.length), run.zero ? "zero" : "data"));
        String more =
                runs.size() > MAX_SHOWN
                        ? "\n%d more: add --output json".formatted(runs.size() - MAX_SHOWN)
                        : "";
        return "%s of %s changed%s"
                .formatted(
                        new ByteSize(changed),
                        new ByteSize(size),
                        runs.isEmpty() ? "" : "\n" + table + more);
    }
}
