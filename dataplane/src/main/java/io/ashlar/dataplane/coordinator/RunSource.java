package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.volume.Reply;

/** Answers block status queries. */
public interface RunSource {

    /** Returns the status of at least the first of {@code count} blocks. */
    void runs(long first, int count, Reply<BlockRuns> reply);

    /** Limits a number of blocks to that of the largest extent, 16 GiB. */
    static int limit(long blocks) {
        return (int) Math.min(blocks, 1 << 22);
    }

    /** Queries a source until it has answered for every block of a short range. */
    static void kinds(RunSource source, long first, int count, Reply<byte[]> reply) {
        source.collect(first, count, new BlockRuns.Builder(), reply);
    }

    private void collect(long first, int count, BlockRuns.Builder found, Reply<byte[]> reply) {
        if (found.blocks() == count) {
            reply.done(found.build().toKinds());
        } else {
            runs(
                    first + found.blocks(),
                    count - found.blocks(),
                    Reply.then(more -> collect(first, count, found.addAll(more), reply), reply));
        }
    }
}
