package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.volume.Reply;

/** A source of immutable blocks, such as the snapshot that a clone inherits from. */
public interface BlockSource {

    /** Reads {@code count} blocks. Blocks beyond the end of the source read as zeros. */
    void read(long first, int count, Reply<Payload> reply);

    /** Like {@link #read}, for the copy of the source, which yields to clients. */
    default void readInBackground(long first, int count, Reply<Payload> reply) {
        read(first, count, reply);
    }

    /** Returns the block status of {@code count} blocks, as {@code PageImage} kinds. */
    void survey(long first, int count, Reply<byte[]> reply);

    /**
     * Returns the block status of at least the first of {@code count} blocks. A source that can
     * skip holes overrides this.
     */
    default void runs(long first, int count, Reply<BlockRuns> reply) {
        survey(
                first,
                Math.min(count, 64 * Blocks.PER_PAGE),
                Reply.then(kinds -> reply.done(BlockRuns.of(kinds)), reply));
    }
}
