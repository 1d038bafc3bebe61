package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockSet;
import java.util.OptionalLong;

/**
 * What a coordinator remembers about a mirror's catch-up, which may take several resyncs if they
 * are restarted.
 */
final class CatchUp {

    /**
     * The start of a resync: the highest seq that the mirror shared with the extent, and the blocks
     * that were stale already.
     */
    private record Start(long shared, BlockSet stale) {
        boolean shares(long block, long seq) {
            return seq <= shared && !stale.contains(block);
        }
    }

    private Start first = new Start(0, new BlockSet());
    private Start last = first;
    private boolean started;
    private OptionalLong firstLostAt = OptionalLong.empty();

    /**
     * Records the start of a resync. It begins a new catch-up if it is the first, or the mirror was
     * complete or has lost writes since the first one.
     */
    void resyncStarts(long shared, BlockSet stale) {
        last = new Start(shared, new BlockSet(stale));
        if (!started || stale.isEmpty() || shared < first.shared) {
            started = true;
            first = last;
            firstLostAt = OptionalLong.empty();
        }
    }

    /**
     * Whether the mirror's version of a block with this seq, if it has one, is the extent's too.
     * That is unknown for a block that was stale before the catch-up began.
     */
    boolean shares(long block, long seq) {
        return first.shares(block, seq) || last.shares(block, seq);
    }

    /**
     * Records that a source has returned a lost version, and returns the time since the first one.
     */
    long lostFor(long now) {
        firstLostAt = OptionalLong.of(firstLostAt.orElse(now));
        return now - firstLostAt.getAsLong();
    }
}
