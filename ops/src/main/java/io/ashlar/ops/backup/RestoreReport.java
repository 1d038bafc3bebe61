package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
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

    /** Fails with {@code CORRUPT} if the restore has skipped any data. */
    public void requireComplete() {
        long bytes = skipped.stream().mapToLong(Range::length).sum();
        if (bytes > 0) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "up to %s of the backup could not be read or were missing in its volume, and were restored as zeros; all else was restored"
                            .formatted(new ByteSize(bytes)));
        }
    }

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
