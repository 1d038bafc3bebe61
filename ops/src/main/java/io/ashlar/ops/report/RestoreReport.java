package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;

/**
 * A backup that was restored.
 *
 * @param transfer its fields are those of this report in JSON
 * @param skipped the ranges that could not be read, and are zeros now
 */
public record RestoreReport(@JsonUnwrapped TransferReport transfer, List<Range> skipped)
        implements Report {
    /** In bytes. */
    public record Range(long offset, long length) {}

    @Override
    public String text() {
        if (skipped.isEmpty()) {
            return transfer.text();
        }
        TextTable table = new TextTable("SKIPPED OFFSET", "LENGTH");
        skipped.forEach(range -> table.row(range.offset, range.length));
        return transfer.text() + "\n" + table;
    }
}
