package io.ashlar.ops.machine;

import io.ashlar.common.config.ByteSize;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import java.util.List;

/**
 * The result of exporting a volume's mirrors from a device to an image file.
 *
 * @param image the image file
 * @param size the size of the image in bytes
 * @param mirrors the ids of the exported mirrors
 * @param missingExtents the indexes of extents that have no mirror on this device
 * @param behind whether an exported mirror was out of sync when the device was last used, or has
 *     lost writes, so that other mirrors may hold newer acknowledged writes
 * @param badBlocks the damaged blocks, which were skipped; the image has zeros or its earlier
 *     content there
 * @param missingOrigins if the volume is a clone, its parent snapshots that were not found on the
 *     given devices; the blocks that it inherits from them were skipped
 * @param originUnknown whether inherited blocks may be missing: the device does not record whether
 *     the volume is a clone, and its unwritten blocks were exported as zeros
 * @param originUnverified whether inherited blocks may be out of date. The device does not record
 *     which write was the last one in the parent snapshot, so the blocks may come from an earlier,
 *     failed attempt to take that snapshot.
 * @param notCopied the ranges that a move, repair or resync had yet to copy to the exported
 *     mirrors; the image has zeros or outdated data there
 */
public record ExportReport(
        String image,
        long size,
        List<Long> mirrors,
        List<Integer> missingExtents,
        boolean behind,
        List<VerifyReport.Bad> badBlocks,
        List<MissingOrigin> missingOrigins,
        boolean originUnknown,
        boolean originUnverified,
        List<Range> notCopied)
        implements Report {

    /** A range of the image in bytes, and the mirror that lacks it. */
    public record Range(long mirror, long offset, long length) {}

    /**
     * A parent snapshot that is needed but was not found.
     *
     * @param extent the index of the extent that needs it
     * @param volume the id of its volume
     * @param snapshot its id
     * @param blocks the number of skipped blocks
     */
    public record MissingOrigin(int extent, long volume, long snapshot, long blocks) {}

    /** Whether the image is complete, and as current as its devices can tell. */
    public boolean whole() {
        return missingExtents.isEmpty()
                && badBlocks.isEmpty()
                && missingOrigins.isEmpty()
                && notCopied.isEmpty()
                && !behind
                && !originUnknown
                && !originUnverified;
    }

    @Override
    public String text() {
        StringBuilder text = new StringBuilder();
        if (!notCopied.isEmpty()) {
            TextTable table = new TextTable("MIRROR", "OFFSET", "LENGTH");
            notCopied.forEach(range -> table.row(range.mirror, range.offset, range.length));
            text.append(
                    "%s had not been copied to this device yet, and are zeros or outdated in the image: export the volume from a device that was in sync\n%s\n"
                            .formatted(
                                    new ByteSize(notCopied.stream().mapToLong(Range::length).sum()),
                                    table));
        }
        badBlocks.forEach(bad -> text.append(VerifyReport.line(bad)).append(", left out\n"));
        if (!missingExtents.isEmpty()) {
            text.append(
                    "extents %s are not on this device: export them from other devices with --add\n"
                            .formatted(missingExtents));
        }
        for (MissingOrigin origin : missingOrigins) {
            if (origin.snapshot() == origin.volume()) { // see Origin.external
                text.append(
                        "extent %d has not copied %d blocks from its backup or NBD export, left out\n"
                                .formatted(origin.extent(), origin.blocks()));
                continue;
            }
            text.append(
                    "extent %d inherits %d blocks from snapshot %d of volume %d, left out: name a device that has it with --origin\n"
                            .formatted(
                                    origin.extent(),
                                    origin.blocks(),
                                    origin.snapshot(),
                                    origin.volume()));
        }
        if (originUnknown) {
            text.append(
                    "an earlier version wrote the label, which does not say whether the"
                            + " volume is a clone; if it is, its inherited blocks are zeros in the"
                            + " image. If it is not, repeat the command with --no-clones\n");
        }
        if (originUnverified) {
            text.append(
                    "the clone was recorded during an upgrade, without the exact version of its"
                            + " parent snapshot: the inherited blocks may come from an earlier version"
                            + " that the cluster never completed\n");
        }
        if (behind) {
            text.append(
                    "this mirror was not in sync, or has lost writes: another mirror may"
                            + " hold newer writes\n");
        }
        return text.append(
                        "exported mirrors %s to %s (%s)"
                                .formatted(mirrors, image, new ByteSize(size)))
                .toString();
    }
}
