package io.ashlar.dataplane.store.log.read;

import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.file.AsyncReader;
import io.ashlar.dataplane.store.file.BatchReader;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.DiskLatency;
import io.ashlar.dataplane.store.log.state.LogRange;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log with direct I/O, which takes a fraction of the CPU time of filling the page cache.
 * Short reads run asynchronously on the caller's event loop, which saves two thread switches. Long
 * reads block a read thread, so that their checksums and decompression do not delay the loop.
 *
 * <p>It only ever supplies verified blocks. Whatever it skips or cannot read remains for a read
 * through the page cache. Thread-safe.
 */
public final class DirectReads {

    /** A long read in fewer separate places of the log may gain from readahead and caching. */
    static final int MIN_SCATTERED = 4;

    /** The number of pieces whose absence from the page cache is taken to hold for all. */
    static final int SAMPLE = 8;

    private final Optional<AsyncReader> reader;
    private final Optional<BatchReader> batches;
    private final @Nullable CachedBytes cache;
    private final DiskLatency latency;
    private final CacheAdmission longAdmission = new CacheAdmission();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final LongAdder shortReads = new LongAdder();

    public DirectReads(Device device) {
        this.reader = device.log.asyncReader();
        this.batches = device.log.batchReader();
        this.cache = device.cached;
        this.latency = device.readLatency;
    }

    /** Returns the number of short reads since the previous call. */
    public long takeShortReads() {
        return shortReads.sumThenReset();
    }

    /**
     * Fetches what it can of a long read, blocking on the disk.
     *
     * @param alone whether no other long read keeps the disk busy, so that readahead helps
     */
    void fetch(BlockRead read, boolean alone) {
        if (batches.isEmpty()) {
            return;
        }
        boolean cached = cache != null && takeCached(read, cache);
        List<ReadRange> ranges = ReadRange.of(read, BatchReader.MAX_RANGE_BYTES);
        if (cached) {
            longAdmission.hit();
        }
        if (ranges.size() >= MIN_SCATTERED
                || !(ranges.isEmpty() || cached || alone || longAdmission.admits())) {
            fetch(batches.get(), ranges);
        }
    }

    /** Takes the cached pieces if a sample finds any, and returns whether it did. */
    private static boolean takeCached(BlockRead read, CachedBytes cache) {
        List<BlockRead.Piece> pieces = read.missingPieces(CachedBytes.MOST);
        for (int i = 0; i < pieces.size(); i += Math.ceilDiv(pieces.size(), SAMPLE)) {
            if (read.takeCached(cache, pieces.get(i))) {
                read.missingPieces(CachedBytes.MOST)
                        .forEach(piece -> read.takeCached(cache, piece));
                return true;
            }
        }
        return false;
    }

    private void fetch(BatchReader disk, List<ReadRange> ranges) {
        disk.read(
                ranges.stream().map(one -> new BatchReader.Range(one.at(), one.length())).toList(),
                new BatchReader.Listener() {
                    @Override
                    public void batchEnded(int reads, long startNanos) {
                        latency.batchEnded(reads, startNanos);
                    }

                    @Override
                    public void received(int index, MemorySegment bytes) {
                        ranges.get(index).take(bytes);
                    }
                });
    }

    /** Starts to fetch the missing blocks of a short read, like the next method. */
    boolean fetch(ReadLoop loop, BlockRead read, Runnable then) {
        List<ReadRange> ranges = ReadRange.of(read, AsyncReader.MAX_BYTES);
        List<LogRange> places = new ArrayList<>(ranges.size());
        ranges.forEach(range -> places.add(new LogRange(range.at(), range.length())));
        return fetch(loop, places, (bytes, i) -> ranges.get(i).take(bytes), then);
    }

    /**
     * Starts to fetch one or more ranges, or returns false if they need the page cache. The
     * callbacks run on the loop.
     *
     * @param sink receives each range that could be read, with its index
     * @param then runs last, possibly before this method returns
     */
    boolean fetch(
            ReadLoop loop,
            List<LogRange> ranges,
            ObjIntConsumer<MemorySegment> sink,
            Runnable then) {
        if (reader.isEmpty()) {
            return false;
        }
        Fetch fetch = new Fetch(ranges, sink, then);
        inFlight.incrementAndGet();
        shortReads.increment();
        for (int i = 0; i < ranges.size(); i++) {
            if (!start(loop, ranges.get(i), fetch, i)) {
                fetch.ended(i, null);
            }
        }
        return true;
    }

    private boolean start(ReadLoop loop, LogRange range, Fetch fetch, int index) {
        try {
            return reader.orElseThrow()
                    .read(loop, range.at(), range.length(), bytes -> fetch.ended(index, bytes));
        } catch (RejectedExecutionException | LinkageError | OutOfMemoryError _) {
            return false;
        }
    }

    boolean busy() {
        return inFlight.get() > 0;
    }

    private final class Fetch {
        private final ObjIntConsumer<MemorySegment> sink;
        private final Runnable then;
        private final long startNanos = System.nanoTime();
        private int left;

        /** Ranges that continue each other count as one request in the disk's latency. */
        private int places = 1;

        private int succeeded;

        Fetch(List<LogRange> ranges, ObjIntConsumer<MemorySegment> sink, Runnable then) {
            this.left = ranges.size();
            for (int i = 1; i < ranges.size(); i++) {
                long gap = ranges.get(i).at() - ranges.get(i - 1).at() - ranges.get(i - 1).length();
                places += Math.abs(gap) > ReadRange.MAX_GAP ? 1 : 0;
            }
            this.sink = sink;
            this.then = then;
        }

        void ended(int index, @Nullable MemorySegment bytes) {
            try {
                if (bytes != null) {
                    succeeded++;
                    sink.accept(bytes, index);
                }
            } finally {
                if (--left == 0) {
                    finish();
                }
            }
        }

        private void finish() {
            try {
                if (succeeded > 0) {
                    latency.batchEnded(Math.min(places, succeeded), startNanos);
                }
                then.run();
            } finally {
                inFlight.decrementAndGet();
            }
        }
    }
}
