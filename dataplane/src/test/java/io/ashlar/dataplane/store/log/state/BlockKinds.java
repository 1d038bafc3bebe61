package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.PageImage;
import java.util.Arrays;
import java.util.Optional;

/** Reads the status of blocks one by one, as a reference for the scan of runs. */
public final class BlockKinds {

    private BlockKinds() {}

    /**
     * Returns the block status of a range, one kind per block. A lost block is reported as data.
     */
    public static byte[] of(BlockMap map, BlockRange range) {
        byte[] kinds = new byte[range.count()];
        for (int at = 0; at < kinds.length; ) {
            int index = BlockMap.indexOf(range.first() + at);
            int count = Math.min(Blocks.PER_PAGE - index, kinds.length - at);
            MapPage page = map.pageOf(range.first() + at);
            if (page == map.empty() || page.isOfRun()) {
                Arrays.fill(kinds, at, at + count, page.reportedKind(0));
            } else {
                for (int i = 0; i < count; i++) {
                    kinds[at + i] = page.reportedKind(index + i);
                }
            }
            at += count;
        }
        return kinds;
    }

    /**
     * Returns the block status of a snapshot, with the kinds of {@code PageImage}. Returns empty if
     * map damage makes the status of any block unknown.
     */
    public static Optional<byte[]> of(SnapshotVersions versions, Cut cut, BlockRange range) {
        byte[] kinds = new byte[range.count()];
        for (int i = 0; i < kinds.length; i++) {
            long block = range.first() + i;
            int index = BlockMap.indexOf(block);
            MapPage page = versions.asOf(block, cut.at().seq());
            if (page.unsure(index)) {
                return Optional.empty();
            }
            kinds[i] = page.seq(index) == 0 ? PageImage.ABSENT : page.reportedKind(index);
        }
        return Optional.of(kinds);
    }
}
