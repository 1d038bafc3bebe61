package io.ashlar.ops.machine;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/**
 * The result of {@code device export}.
 *
 * @param export what was exported, which is inlined in the JSON output
 * @param notCopied the ranges that a move, repair or resync had yet to copy to the exported
 *     mirrors; the image has zeros or outdated data there
 */
public record DeviceExportReport(@JsonUnwrapped ExportReport export, List<Range> notCopied)
        implements Report {

    /** A range of the image in bytes, and the mirror that lacks it. */
    public record Range(long mirror, long offset, long length) {}

    /** Whether the image is complete. */
    public boolean whole() {
        return export.whole() && notCopied.isEmpty();
    }

    @Override
    public String text() {
        if (notCopied.isEmpty()) {
            return export.text();
        }
        TextTable table = new TextTable("MIRROR", "OFFSET", "LENGTH");
        notCopied.forEach(range -> table.row(range.mirror, range.offset, range.length));
        ByteSize total = new ByteSize(notCopied.stream().mapToLong(Range::length).sum());
        return String.join(
                "\n",
                total
                        + " had not been copied to this device yet, and are zeros or outdated in the"
                        + " image: export the volume from a device that was in sync",
                table.toString(),
                export.text());
    }
}
