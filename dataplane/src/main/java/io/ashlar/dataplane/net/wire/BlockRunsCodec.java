package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.BlockRange;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.RunQuery;
import java.util.Optional;
import java.util.OptionalLong;

/** Encodes and decodes block status queries and their runs. */
final class BlockRunsCodec {

    private static final int KIND_BITS = 2;

    private BlockRunsCodec() {}

    /** Writes what follows the query's range. */
    static void putQuery(FrameWriter out, RunQuery query) {
        out.u8(query.cut().isPresent() ? 1 : 0).u8(query.after().isPresent() ? 1 : 0).zeros(6);
        query.cut().ifPresent(cut -> SnapshotPointCodec.put(out, cut));
        query.after().ifPresent(out::i64);
    }

    static RunQuery takeQuery(BlockRange range, BodyReader body) {
        boolean hasCut = body.bool();
        boolean hasAfter = body.bool();
        body.zeros(6);
        return new RunQuery(
                range,
                hasCut ? Optional.of(SnapshotPointCodec.takeOne(body)) : Optional.empty(),
                hasAfter ? OptionalLong.of(body.i64()) : OptionalLong.empty());
    }

    static void put(FrameWriter out, BlockRuns runs) {
        out.i32(runs.runs().size());
        runs.runs().forEach(run -> out.i32((run.count() << KIND_BITS) | run.kind()));
    }

    static BlockRuns take(BodyReader body) {
        BlockRuns.Builder runs = new BlockRuns.Builder();
        for (int left = body.count(Integer.BYTES); left > 0; left--) {
            int word = body.i32();
            int count = word >>> KIND_BITS;
            if (count == 0 || count > WireCodec.MAX_SURVEY_BLOCKS - runs.blocks()) {
                throw new IllegalArgumentException("a run of " + count + " blocks");
            }
            runs.add((byte) (word & ((1 << KIND_BITS) - 1)), count);
        }
        return runs.build();
    }
}
