package io.ashlar.ops.report;

import io.ashlar.common.config.ByteSize;
import java.util.List;

/**
 * What was taken off a device.
 *
 * @param image the file
 * @param size of the image, in bytes
 * @param mirrors whose blocks are in it
 * @param missingExtents places in the volume that this device has no mirror of
 * @param behind whether others may hold newer acknowledged writes, as far as the device knows
 * @param badBlocks damaged blocks: left out, zeros in the image unless something was there
 * @param missingOrigins snapshots from which a clone inherits blocks, and which none of the given
 *     devices has: these blocks are left out
 * @param originUnknown whether unwritten blocks were exported as zeros although the device does not
 *     record if the volume is a clone
 * @param originUnverified whether inherited blocks may be older than the clone's, because its label
 *     does not record the position of the origin's snapshot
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
        boolean originUnverified)
        implements Report {

    /**
     * A snapshot that is needed and was not found.
     *
     * @param extent the place in the volume for which it is needed
     * @param volume the id of its volume
     * @param snapshot its id
     * @param blocks how many are left out
     */
    public record MissingOrigin(int extent, long volume, long snapshot, long blocks) {}

    /** Of a volume that is no clone. */
    public ExportReport(
            String image,
            long size,
            List<Long> mirrors,
            List<Integer> missingExtents,
            boolean behind,
            List<VerifyReport.Bad> badBlocks) {
        this(image, size, mirrors, missingExtents, behind, badBlocks, List.of(), false, false);
    }

    /** Whether the image is all of what was asked for. */
    public boolean whole() {
        return missingExtents.isEmpty()
                && badBlocks.isEmpty()
                && missingOrigins.isEmpty()
                && !originUnverified;
    }

    @Override
    public String text() {
        StringBuilder text = new StringBuilder();
        badBlocks.forEach(bad -> text.append(VerifyReport.line(bad)).append(", left out\n"));
        if (!missingExtents.isEmpty()) {
            text.append(
                    "extents %s are not on this device: export them from other devices with --add\n"
                            .formatted(missingExtents));
        }
        for (MissingOrigin origin : missingOrigins) {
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
                    "warning: an earlier version wrote the label, which does not say whether the"
                        + " volume is a clone; if it is, its inherited blocks are zeros in the"
                        + " image\n");
        }
        if (originUnverified) {
            text.append(
                    "the clone was labelled during an upgrade, without the position of its origin's"
                        + " snapshot: the inherited blocks may come from an abandoned attempt at"
                        + " that snapshot\n");
        }
        if (behind) {
            text.append(
                    "this mirror was not in sync when the device was last used: another mirror may"
                        + " hold newer writes\n");
        }
        return text.append(
                        "exported mirrors %s to %s (%s)"
                                .formatted(mirrors, image, new ByteSize(size)))
                .toString();
    }
}
