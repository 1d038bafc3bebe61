package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The set of an extent's blocks that a clone has ever changed, and so no longer inherits. Unlike
 * {@link BlockSet}, it needs only one bit for a page (256 blocks) in which every block has changed,
 * which is the common case in an old clone.
 */
final class OwnBlocks {

    private static final int WORDS = Blocks.PER_PAGE / Long.SIZE;

    private final BitSet whole = new BitSet();

    /** The block masks of partly changed pages. */
    private final long[] @Nullable [] parts;

    OwnBlocks(long blocks) {
        parts = new long[Math.toIntExact(Math.ceilDiv(blocks, Blocks.PER_PAGE))][];
    }

    void add(BlockRange range) {
        BlockSet blocks = new BlockSet();
        blocks.add(range);
        addAll(blocks);
    }

    void addAll(BlockSet blocks) {
        blocks.forEachPage(this::add);
    }

    private void add(long[] mask, int page) {
        if (whole.get(page)) {
            return;
        }
        long[] words = parts[page];
        if (words == null) {
            words = new long[WORDS];
            parts[page] = words;
        }
        boolean all = true;
        for (int i = 0; i < WORDS; i++) {
            words[i] |= mask[i];
            all &= words[i] == -1;
        }
        if (all) {
            whole.set(page);
            parts[page] = null;
        }
    }

    void clear() {
        whole.clear();
        Arrays.fill(parts, null);
    }

    boolean contains(long block) {
        int page = (int) (block / Blocks.PER_PAGE);
        int bit = (int) (block % Blocks.PER_PAGE);
        long[] words = parts[page];
        return whole.get(page) || (words != null && (words[bit >>> 6] & (1L << bit)) != 0);
    }

    /** Whether every block of a range was changed. */
    boolean containsAll(BlockRange range) {
        long block = range.first();
        while (block < range.end()) {
            int page = (int) (block / Blocks.PER_PAGE);
            if (whole.get(page)) {
                block = (page + 1L) * Blocks.PER_PAGE;
            } else if (contains(block)) {
                block++;
            } else {
                return false;
            }
        }
        return true;
    }
}
