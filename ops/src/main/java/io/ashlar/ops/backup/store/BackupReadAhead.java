package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Fetches the leaves and chunks that follow a reader's position, in requests that grow to 8 MiB. It
 * never waits, and leaves failures to the reader. Thread-safe.
 */
final class BackupReadAhead {

    private static final int LEAVES = 4;
    private static final int BATCHES = 4;
    private static final int MAX_BATCH_BLOCKS = 2048;

    /** The batches of one reader may take the cache's size divided by this. */
    private static final int CACHE_DIVISOR = 4;

    private final CachedFrames frames;
    private final BackupMap map;
    private final int maxBatchBlocks;

    /** The ends of the batches that the reader has not passed. */
    private final Deque<Long> ends = new ArrayDeque<>();

    private long position;
    private long fetchedTo;
    private int batchBlocks = Blocks.PER_PAGE;

    BackupReadAhead(CachedFrames frames, BackupMap map) {
        this.frames = frames;
        this.map = map;
        this.maxBatchBlocks =
                Math.clamp(
                        frames.capacity() / CACHE_DIVISOR / BATCHES / Blocks.SIZE,
                        1,
                        MAX_BATCH_BLOCKS);
    }

    /** Fetches the leaves from that of this block on. */
    void leavesFrom(long block) {
        for (BackupMap.Part part :
                map.parts().tailMap((int) (block / Leaf.BLOCKS)).values().stream()
                        .limit(LEAVES)
                        .toList()) {
            var _ = frames.leaf(part.place());
        }
    }

    /** Fetches the data from this block on. */
    synchronized void dataFrom(long block) {
        if (block < position - (long) BATCHES * MAX_BATCH_BLOCKS) { // another pass has begun
            ends.clear();
            fetchedTo = 0;
        }
        position = block;
        fetchedTo = Math.max(fetchedTo, block);
        ends.removeIf(end -> end <= block);
        leavesFrom(fetchedTo);
        while (ends.size() < BATCHES && fetchBatch()) {
            batchBlocks = Math.min(2 * batchBlocks, maxBatchBlocks);
        }
    }

    /** Returns false at the end of the data, or if the next leaf has not arrived. */
    private boolean fetchBatch() {
        Map.Entry<Integer, BackupMap.Part> part =
                map.parts().ceilingEntry((int) (fetchedTo / Leaf.BLOCKS));
        if (part == null) {
            return false;
        }
        CompletableFuture<Leaf> leaf = frames.leaf(part.getValue().place());
        if (leaf.state() != Future.State.SUCCESS) {
            return false;
        }
        long start = (long) part.getKey() * Leaf.BLOCKS;
        long end = start + Leaf.BLOCKS;
        Set<Place> chunks = new HashSet<>();
        for (Map.Entry<Integer, Leaf.Piece> piece :
                leaf.resultNow().piecesFrom((int) Math.max(0, fetchedTo - start)).entrySet()) {
            Place chunk = piece.getValue().chunk();
            if (!chunks.contains(chunk) && chunks.size() * Leaf.CHUNK_BLOCKS >= batchBlocks) {
                end = start + piece.getKey();
                break;
            }
            chunks.add(chunk);
        }
        var _ = frames.chunks(chunks);
        fetchedTo = end;
        ends.add(end);
        return true;
    }
}
