package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.metadata.model.MissingData.Range;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.volume.TransferReport;
import java.util.List;

/**
 * The result of restoring a backup.
 *
 * @param transfer the totals, which are inlined in the JSON output
 * @param skipped the ranges that could not be read and now contain zeros
 */
public record RestoreReport(@JsonUnwrapped TransferReport transfer, List<Range> skipped)
        implements Report {

    @Override
    public String text() {
        if (skipped.isEmpty()) {
            return transfer.text();
        }
        TextTable table = new TextTable("SKIPPED OFFSET", "LENGTH");
        skipped.forEach(range -> table.row(range.offset(), range.length()));
        return transfer.text() + "\n" + table;
    }
}
