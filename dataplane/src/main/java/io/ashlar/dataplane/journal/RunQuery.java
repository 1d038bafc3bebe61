package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockRange;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A query for the block status of a range. The answer begins at the start of the range, but may not
 * reach its end, so that a mirror can bound its work.
 *
 * @param cut the snapshot, in which blocks that were never written are {@code ABSENT}; empty for
 *     the current content
 * @param after for a snapshot, a seq; blocks that have not changed after it are also {@code ABSENT}
 */
public record RunQuery(BlockRange range, Optional<Cut> cut, OptionalLong after) {

    /** Checks that changes are listed only for a snapshot. */
    public RunQuery {
        if (after.isPresent() && cut.isEmpty()) {
            throw new IllegalArgumentException("a list of changes needs a snapshot");
        }
    }

    /** Returns a query for the current content. */
    public static RunQuery current(BlockRange range) {
        return new RunQuery(range, Optional.empty(), OptionalLong.empty());
    }
}
