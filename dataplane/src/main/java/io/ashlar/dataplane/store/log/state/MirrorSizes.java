package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import java.util.HashMap;
import java.util.Map;

/**
 * Computes the live bytes of each mirror of a device, including the old versions that its snapshots
 * keep. It does no I/O. Runs on the device thread.
 *
 * <p>The device stores only the total. A map page's blocks are counted exactly once it has been in
 * memory, which the scrub ensures in time. The rest of the total is divided evenly among the other
 * pages.
 */
public final class MirrorSizes {

    private MirrorSizes() {}

    public static Map<MirrorId, Long> of(Device device) {
        long unknownBytes = device.segments.liveBytes();
        long unknownPages = 0;
        for (MirrorState mirror : device.mirrors.values()) {
            for (BlockMap map : mirror.versions.maps()) {
                unknownBytes -= countedBytes(map);
                unknownPages += map.unloadedPages();
            }
        }
        double blocksPerPage =
                Math.clamp(
                        (double) unknownBytes / Blocks.SIZE / Math.max(1, unknownPages),
                        0,
                        Blocks.PER_PAGE);
        Map<MirrorId, Long> sizes = new HashMap<>();
        for (MirrorState mirror : device.mirrors.values()) {
            long bytes = 0;
            for (BlockMap map : mirror.versions.maps()) {
                bytes +=
                        countedBytes(map)
                                + (Math.round(map.unloadedPages() * blocksPerPage) << Blocks.SHIFT);
            }
            sizes.put(mirror.row.id(), bytes);
        }
        return sizes;
    }

    private static long countedBytes(BlockMap map) {
        return (map.countedBlocks() << Blocks.SHIFT) - map.savedBytes();
    }
}
