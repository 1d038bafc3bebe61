package io.ashlar.ops.machine;

import io.ashlar.ops.report.Report;
import java.util.List;

/**
 * The result of reading and verifying a whole device.
 *
 * @param device its on-disk state
 * @param damagedCopies metadata files of which one of the two copies is damaged or out of date; a
 *     server repairs them when it opens the device
 * @param badBlocks blocks that do not match their checksum
 */
public record VerifyReport(DeviceInspection device, List<String> damagedCopies, List<Bad> badBlocks)
        implements Report {

    /**
     * A damaged block.
     *
     * @param block its number in the mirror's extent
     * @param seq the sequence number of the change that wrote it
     */
    public record Bad(long mirror, long block, long seq) {}

    /** Whether all blocks and file copies are intact, and no synced record is missing. */
    public boolean whole() {
        return damagedCopies.isEmpty() && badBlocks.isEmpty() && !truncated();
    }

    private boolean truncated() {
        return device.nextRecord() <= device.syncedThrough();
    }

    @Override
    public String text() {
        StringBuilder text = new StringBuilder(device.text()).append("\n\n");
        if (truncated()) {
            text.append(
                    "records up to %d were synced, but the log is intact only up to %d\n"
                            .formatted(device.syncedThrough(), device.nextRecord() - 1));
        }
        damagedCopies.forEach(
                name -> text.append("one copy of " + name + " is damaged or out of date\n"));
        badBlocks.forEach(bad -> text.append(line(bad)).append('\n'));
        long blocks =
                device.mirrors().stream().mapToLong(DeviceInspection.Mirror::dataBlocks).sum();
        return text.append("%d blocks read, %d damaged".formatted(blocks, badBlocks.size()))
                .toString();
    }

    static String line(Bad bad) {
        return "block %d of mirror %d is damaged (change %d)"
                .formatted(bad.block, bad.mirror, bad.seq);
    }
}
