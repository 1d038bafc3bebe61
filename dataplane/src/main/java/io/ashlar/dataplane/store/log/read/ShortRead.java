package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockRange;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request that {@link FastPathReads} can serve.
 *
 * @param cut the snapshot to read, or empty for the current blocks
 * @param statusOnly whether it asks for the blocks' status, with which a clone's reader finds the
 *     snapshot that holds their data
 */
record ShortRead(StoreRequest request, BlockRange range, Optional<Cut> cut, boolean statusOnly) {

    static @Nullable ShortRead of(StoreRequest request) {
        ShortRead read =
                switch (request) {
                    case StoreRequest.Read(BlockRange range) ->
                            new ShortRead(request, range, Optional.empty(), false);
                    case StoreRequest.ReadAsOf(Cut cut, BlockRange range) ->
                            new ShortRead(request, range, Optional.of(cut), false);
                    case StoreRequest.ListRuns(RunQuery query)
                            when query.cut().isPresent() && query.after().isEmpty() ->
                            new ShortRead(request, query.range(), query.cut(), true);
                    default -> null;
                };
        return read == null || read.range.count() > BlockRead.MAX_CACHED_BLOCKS ? null : read;
    }
}
