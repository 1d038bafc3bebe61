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
 * Appends to a file with asynchronous direct I/O. A failed direct write is repeated as a buffered
 * write, which reports the error if the disk is full or broken. One thread writes; any thread may
 * wait for completion.
 *
 * <p>The kernel keeps direct and buffered I/O coherent: it writes back the range's cached pages
 * first, and invalidates them before and after the write. While a direct write is in flight,
 * callers must not read its range, and must not write to the file except through this class.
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

    /**
     * A file range that covers all writes in flight. After a lost write it covers the whole file.
     */
    private volatile Span inFlightRange = Span.NONE;

    /** Takes ownership of the queue. {@code cache} writes the same file through the page cache. */
    DirectWriter(WriteQueue queue, ByteSink cache, LongSupplier clock) {
        this.clock = clock;
        this.queue = queue;
        this.cache = cache;
    }

    /**
     * Submits the remaining bytes of {@code source}. Returns false if the caller must write them
     * through the page cache instead.
     *
     * @param length the current length of the file
     */
    boolean write(ByteBuffer source, long at, long length) throws IOException {
        return write(
                source,
                at,
                length,
                clock.getAsLong()); // time the lock wait too: a sync may hold it
    }

    private synchronized boolean write(ByteBuffer source, long at, long length, long start)
            throws IOException {
        int bytes = source.remaining();
        if (at % queue.alignment() != 0) {
            return false; // unaligned; the next write may be aligned, so do not back off
        }
        if (closed || loss != null || !source.isDirect() || !policy.admits(bytes)) {
            return false;
        }
        if (at != inFlightRange.to || inFlight.size() == WriteQueue.DEPTH) {
            settle();
        }
        Write write = new Write(source, at);
        // Extend the file first. When a write beyond the end fails, ext4 frees all space that was
        // preallocated there (protocol.md, P8).
        boolean within = at + bytes <= length || queue.extend(at, bytes);
        if (!within || !queue.begin(source, at)) {
            policy.pause();
            return false;
        }
        inFlight.put(at, write);
        source.position(source.limit());
        collect(/* wait= */ false); // a rejected write has already completed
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

    /** Returns whether the range overlaps a write that is in flight or lost. Never blocks. */
    boolean isInFlight(long at, long length) {
        return inFlightRange.overlaps(at, length);
    }

    /**
     * Blocks until all submitted writes have completed.
     *
     * @throws IOException if a write failed both directly and through the page cache; all later
     *     calls throw too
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
        } catch (IOException | RuntimeException | Error e) { // completions are reported once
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
        while (!inFlight.isEmpty()) { // they may share a page with a failed write
            queue.collect(/* wait= */ true, this::ended);
        }
        for (Write write : failed) {
            cache.write(write.bytes, write.at);
        }
        failed.clear();
    }

    /** Waits for the writes in flight. It does not report their errors; only a sync does. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            queue.close();
            inFlight.clear();
        }
    }
}
