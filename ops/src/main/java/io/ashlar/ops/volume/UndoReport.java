package io.ashlar.ops.volume;

import io.ashlar.metadata.model.MissingData;
import io.ashlar.ops.report.Report;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of undoing a rewrite.
 *
 * @param deleted whether the volume was deleted, because the rewrite had created it
 * @param bytes the bytes that were written back
 * @param skipped the ranges that could not be read, and are zeros now
 */
public record UndoReport(
        String volume, boolean deleted, long bytes, List<MissingData.Range> skipped)
        implements Report {

    @Override
    public String text() {
        if (deleted) {
            return "deleted %s, which the restore had created".formatted(volume);
        }
        return "%s has its previous content: %,d bytes were written back".formatted(volume, bytes)
                + skipped.stream()
                        .map(range ->
                                "\nunreadable: %d bytes at offset %d"
                                        .formatted(range.length(), range.offset()))
                        .collect(Collectors.joining());
    }
}
