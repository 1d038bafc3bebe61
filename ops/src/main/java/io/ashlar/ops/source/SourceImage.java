package io.ashlar.ops.source;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An immutable disk image that is read in blocks of 4 KiB. Blocks beyond its end are holes. Calls
 * block, and are thread-safe. They throw a {@link StorageException}: {@code CORRUPT} if the
 * requested data is damaged, and another code if the image as a whole cannot be read.
 */
public interface SourceImage extends AutoCloseable {

    /** Consecutive blocks from block {@code first} on. */
    record Range(long first, Payload blocks) {}

    /** Returns the size in bytes. */
    long bytes();

    /** Reads blocks, and up to 64 on each side that are fetched with them anyway. */
    Range read(long first, int count);

    /**
     * Reads exactly these blocks for a caller that proceeds in ascending order, and reads ahead.
     */
    Payload readInOrder(long first, int count);

    /** Reads one block; nothing if it is damaged. */
    default Optional<Payload> block(long number) {
        try {
            Range range = read(number, 1);
            return Optional.of(range.blocks().slice((int) (number - range.first()), 1));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.CORRUPT) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Returns the data and the holes of at least the first of {@code count} blocks. */
    BlockRuns status(long first, int count);

    /** Returns an upper bound for the data in each extent of this size. */
    default List<Long> dataBytes(long extentBytes) {
        List<Long> data = new ArrayList<>();
        for (long start = 0; start < bytes(); start += extentBytes) {
            long end = Blocks.covering(Math.min(start + extentBytes, bytes()));
            long blocks = 0;
            for (long next = start >> Blocks.SHIFT; next < end; ) {
                BlockRuns runs = status(next, (int) (end - next));
                blocks += runs.only(PageImage.DATA).stream().mapToLong(BlockRuns.Run::count).sum();
                next += runs.blocks();
            }
            data.add(blocks << Blocks.SHIFT);
        }
        return data;
    }

    @Override
    void close();
}
