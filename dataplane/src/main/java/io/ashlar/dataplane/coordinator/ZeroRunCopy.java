package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.ZeroRun;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the stale pages that a resync can copy as zero runs, without reading or locking them. A run
 * that the source has listed is still the extent's content when the resync starts, except where a
 * change was uncommitted at some time since the request (protocol.md, hazard H16).
 */
final class ZeroRunCopy {

    private final BlockSet changed = new BlockSet();
    private List<ZeroRun> listed = List.of();

    /** Records a change that the source's list may or may not reflect. */
    void changed(BlockRange range) {
        changed.add(range);
    }

    void listed(List<ZeroRun> runs) {
        listed = runs;
    }

    /** Removes the pages that can be copied as runs from {@code stale}, and returns those runs. */
    List<ZeroRun> takeFrom(BlockSet stale) {
        List<ZeroRun> taken = new ArrayList<>();
        for (ZeroRun run : listed) {
            long limit = run.range().end();
            for (long block = run.range().first(); block < limit; ) {
                long end = changed.runEnd(block, stale.runEnd(block, limit));
                int first = (int) Math.ceilDiv(block, Blocks.PER_PAGE);
                int pages = (int) (end / Blocks.PER_PAGE) - first;
                if (pages > 0 && stale.contains(block) && !changed.contains(block)) {
                    taken.add(new ZeroRun(first, pages, run.seq(), run.trim()));
                }
                block = end;
            }
        }
        taken.forEach(run -> stale.remove(run.range()));
        listed = List.of();
        changed.clear();
        return taken;
    }
}
