package io.ashlar.dataplane.store.log.read;

import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.file.AsyncReader;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.DiskLatency;
import io.ashlar.dataplane.store.log.state.LogRange;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches short, uncached ranges of the log with direct I/O on the caller's event loop, which saves
 * two thread switches. Thread-safe.
 */
final class DirectReads {
    private final Optional<AsyncReader> reader;
    private final DiskLatency latency;
    private final AtomicInteger inFlight = new AtomicInteger();

    DirectReads(Device device) {
        this.reader = device.log.asyncReader();
        this.latency = device.readLatency;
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
        for (LogRange range : ranges) {
            if (range.length() > AsyncReader.MAX_BYTES) {
                return false;
            }
        }
        Fetch fetch = new Fetch(ranges.size(), sink, then);
        inFlight.incrementAndGet();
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
        private int succeeded;

        Fetch(int ranges, ObjIntConsumer<MemorySegment> sink, Runnable then) {
            this.left = ranges;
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
                    latency.batchEnded(succeeded, startNanos);
                }
                then.run();
            } finally {
                inFlight.decrementAndGet();
            }
        }
    }
}
