package io.ashlar.dataplane.store.log.read;

import io.ashlar.dataplane.store.file.BatchReader;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.read.BlockRead.Piece;
import io.ashlar.dataplane.store.log.state.DiskLatency;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the short, uncached pieces of a long read with direct I/O, which takes a fraction of the
 * CPU time of reading each through the page cache. It only ever supplies verified blocks: whatever
 * it skips or cannot read remains for the buffered path, which alone declares a block bad.
 * Thread-safe.
 */
final class ScatteredReads {

    /** A read with fewer separate ranges gains too little to give up caching and readahead. */
    static final int MIN_RANGES = 4;

    /** The number of pieces whose absence from the page cache is taken to hold for all. */
    static final int SAMPLE = 8;

    /** Pieces that are at most this many bytes apart are read together. */
    static final int MAX_GAP = 4096;

    private final BatchReader disk;
    private final @Nullable CachedBytes cache;
    private final DiskLatency latency;

    ScatteredReads(BatchReader disk, @Nullable CachedBytes cache, DiskLatency latency) {
        this.disk = disk;
        this.cache = cache;
        this.latency = latency;
    }

    /** Fetches what it can of {@code read}, blocking on the disk. */
    void fetch(BlockRead read) {
        List<Piece> pieces = read.missingPieces();
        if (pieces.size() < MIN_RANGES) {
            return;
        }
        if (cache != null && anySampleIsCached(read, pieces, cache)) {
            pieces = read.missingPieces();
            pieces.removeIf(piece -> read.takeCached(cache, piece));
        }
        List<List<Piece>> groups = shortGroups(pieces);
        if (groups.size() >= MIN_RANGES) {
            readDirectly(read, groups);
        }
    }

    private static boolean anySampleIsCached(
            BlockRead read, List<Piece> pieces, CachedBytes cache) {
        int step = Math.ceilDiv(pieces.size(), SAMPLE);
        for (int i = 0; i < pieces.size(); i += step) {
            if (read.takeCached(cache, pieces.get(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Joins neighbours in the log, and leaves out the groups that are long enough for readahead.
     */
    private static List<List<Piece>> shortGroups(List<Piece> pieces) {
        pieces.sort(Comparator.comparingLong(Piece::at));
        List<List<Piece>> groups = new ArrayList<>(pieces.size());
        int first = 0;
        for (int i = 1; i <= pieces.size(); i++) {
            long end = pieces.get(i - 1).end();
            if (i == pieces.size() || pieces.get(i).at() - end > MAX_GAP) {
                if (end - pieces.get(first).at() <= BatchReader.MAX_RANGE_BYTES) {
                    groups.add(pieces.subList(first, i));
                }
                first = i;
            }
        }
        return groups;
    }

    private void readDirectly(BlockRead read, List<List<Piece>> groups) {
        List<BatchReader.Range> ranges = new ArrayList<>(groups.size());
        for (List<Piece> group : groups) {
            long at = group.getFirst().at();
            ranges.add(new BatchReader.Range(at, (int) (group.getLast().end() - at)));
        }
        disk.read(
                ranges,
                new BatchReader.Listener() {
                    @Override
                    public void batchEnded(int reads, long startNanos) {
                        latency.batchEnded(reads, startNanos);
                    }

                    @Override
                    public void received(int index, MemorySegment bytes) {
                        for (Piece piece : groups.get(index)) {
                            read.takeIfValid(piece, bytes, piece.at() - ranges.get(index).at());
                        }
                    }
                });
    }
}
