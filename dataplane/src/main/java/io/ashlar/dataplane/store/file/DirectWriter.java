package io.ashlar.dataplane.store.file;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Appends to a file with direct I/O where that works and pays, and does not wait for the disk. What
 * fails there is written through the page cache: that tells of a disk that is full or broken. One
 * thread writes, any may wait.
 *
 * <p>The kernel keeps both ways coherent: it writes the cached pages of the range first, and drops
 * them before and after. Until then the range must not be read, and the file not otherwise written.
 */
final class DirectWriter implements AutoCloseable {

    private record Span(long from, long to) {
        static final Span NONE = new Span(0, 0);
        static final Span ALL = new Span(0, Long.MAX_VALUE);

        boolean overlaps(long at, long length) {
            return at < to && from < at + length;
        }
    }

    private record Write(ByteBuffer bytes, long at, Span memory) {
        Write(ByteBuffer source, long at) {
            this(source.slice(), at, addresses(source));
        }

        long end() {
            return at + bytes.capacity();
        }
    }

    private final WriteQueue queue;
    private final ByteSink cache;
    private final LongSupplier clock;
    private final DirectWritePolicy policy = new DirectWritePolicy();
    private final TreeMap<Long, Write> inFlight = new TreeMap<>();
    private final List<Write> failed = new ArrayList<>();
    private @Nullable Throwable loss;
    private long waitedNanos;
    private boolean closed;

    /** Of the file: holds every write that is under way, or lost. */
    private volatile Span inFlightRange = Span.NONE;

    /** Owns the queue; {@code cache} writes the same file through the page cache. */
    DirectWriter(WriteQueue queue, ByteSink cache, LongSupplier clock) {
        this.clock = clock;
        this.queue = queue;
        this.cache = cache;
    }

    /**
     * Begins to write all that remains in {@code source}; false if that is left to the caller.
     *
     * @param length of the file now
     */
    boolean write(ByteBuffer source, long at, long length) throws IOException {
        return write(source, at, length, clock.getAsLong()); // a sync may hold the lock
    }

    private synchronized boolean write(ByteBuffer source, long at, long length, long start)
            throws IOException {
        int bytes = source.remaining();
        if (at % queue.alignment() != 0) {
            return false; // the kernel would refuse it, which says nothing of the next write
        }
        if (closed || loss != null || !source.isDirect() || !policy.admits(bytes)) {
            return false;
        }
        if (at != inFlightRange.to || inFlight.size() == WriteQueue.DEPTH) {
            settle();
        }
        Write write = new Write(source, at);
        // When a write beyond the end fails, ext4 frees all that was set aside there (P8).
        boolean within = at + bytes <= length || queue.extend(at, bytes);
        if (!within || !queue.begin(source, at)) {
            policy.pause();
            return false;
        }
        inFlight.put(at, write);
        source.position(source.limit());
        collect(/* wait= */ false); // one that the kernel refuses has ended by now
        policy.recordWrite(clock.getAsLong() - start + waitedNanos, bytes);
        waitedNanos = 0;
        return true;
    }

    /** See {@link WriteBehind#reclaim}. */
    synchronized void reclaim(ByteBuffer memory) throws IOException {
        if (memory.isDirect()) {
            long start = clock.getAsLong();
            long address = addresses(memory).from;
            await(write -> write.memory.overlaps(address, memory.remaining()));
            waitedNanos += clock.getAsLong() - start;
        }
    }

    private static Span addresses(ByteBuffer memory) {
        long address = MemorySegment.ofBuffer(memory).address();
        return new Span(address, address + memory.remaining());
    }

    /** Whether these bytes may not have reached the file; never waits. */
    boolean isInFlight(long at, long length) {
        return inFlightRange.overlaps(at, length);
    }

    /**
     * Returns when all that was begun is in the file.
     *
     * @throws IOException from now on, if one of them could not be written either way
     */
    void settle() throws IOException {
        if (isInFlight(0, Long.MAX_VALUE)) {
            await(_ -> true);
        }
    }

    private synchronized void await(Predicate<Write> awaited) throws IOException {
        while (loss == null && anyInFlight(awaited)) {
            collect(/* wait= */ true);
        }
        if (loss != null) {
            throw new IOException(Reason.of(loss), loss);
        }
    }

    private boolean anyInFlight(Predicate<Write> which) {
        for (Write write : inFlight.values()) {
            if (which.test(write)) {
                return true;
            }
        }
        return false;
    }

    private void collect(boolean wait) throws IOException {
        try {
            queue.collect(wait, this::ended);
            if (!failed.isEmpty()) {
                retryFailed();
            }
        } catch (IOException | RuntimeException | Error e) { // the kernel tells of a write once
            loss = e;
            inFlightRange = Span.ALL;
            throw e;
        }
        inFlightRange =
                inFlight.isEmpty()
                        ? Span.NONE
                        : new Span(inFlight.firstKey(), inFlight.lastEntry().getValue().end());
    }

    private void ended(long at, long written) {
        Write write = inFlight.remove(at);
        if (write != null && written != write.bytes.capacity()) {
            failed.add(write);
        }
    }

    private void retryFailed() throws IOException {
        policy.pause();
        while (!inFlight.isEmpty()) { // they may share a page
            queue.collect(/* wait= */ true, this::ended);
        }
        for (Write write : failed) {
            cache.write(write.bytes, write.at);
        }
        failed.clear();
    }

    /** Waits for the disk, and tells nothing of the outcome: that is for a sync. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            queue.close();
            inFlight.clear();
        }
    }
}
