package io.ashlar.dataplane.store.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests the direct writer on a fake queue that completes writes only when awaited, newest first.
 */
final class DirectWriterTest implements WriteQueue {
    private static final int BYTES = 4096;

    private final ByteBuffer memory = ByteBuffer.allocateDirect(2 * DEPTH * BYTES);
    private final ArrayDeque<Long> queued = new ArrayDeque<>();
    private final Map<Long, Long> outcomes = new HashMap<>();
    private final List<Long> cached = new ArrayList<>();
    private long now;
    private long diskNanos;
    private final DirectWriter writer = new DirectWriter(this, this::cache, () -> now);
    private boolean refusesAtOnce;
    private boolean broken;
    private boolean heapFull;

    @Override
    public boolean begin(ByteBuffer source, long at) {
        assertTrue(queued.size() < DEPTH);
        return queued.add(at);
    }

    @Override
    public boolean extend(long at, long length) {
        return true;
    }

    @Override
    public void collect(boolean wait, AioContext.Listener listener) {
        if (wait || refusesAtOnce) {
            now += diskNanos;
            long at = queued.removeLast();
            listener.ended(at, refusesAtOnce ? -1 : outcomes.getOrDefault(at, (long) BYTES));
        }
    }

    @Override
    public void close() {}

    private void cache(ByteBuffer source, long at) throws IOException {
        assertTrue(queued.isEmpty(), "beside a direct write");
        assertEquals(BYTES, source.remaining());
        if (heapFull) {
            throw new OutOfMemoryError("planted");
        }
        if (broken) {
            throw new IOException("Input/output error");
        }
        cached.add(at / BYTES);
    }

    private ByteBuffer page(int page) {
        return memory.slice(page * BYTES, BYTES);
    }

    private boolean write(int page) throws IOException {
        return writer.write(page(page), (long) page * BYTES, 0);
    }

    @Test
    void appendsDoNotBlockAndCountAsInFlight() throws IOException {
        assertTrue(write(1) && write(2));

        assertEquals(2, queued.size());
        assertFalse(writer.isInFlight(0, BYTES) || writer.isInFlight(3 * BYTES, 1));
        assertTrue(writer.isInFlight(0, BYTES + 1) && writer.isInFlight(3 * BYTES - 1, 1));
        writer.settle();
        assertTrue(queued.isEmpty());
        assertFalse(writer.isInFlight(0, Long.MAX_VALUE));
    }

    @Test
    void aWriteElsewhereCannotOvertakeThem() throws IOException {
        assertTrue(write(1) && write(2) && write(1));
        assertEquals(1, queued.size());
    }

    @Test
    void aFullQueueIsWaitedFor() throws IOException {
        for (int page = 0; page < 2 * DEPTH; page++) {
            assertTrue(write(page));
        }
    }

    @Test
    void memoryIsReclaimedFromTheWritesThatUseIt() throws IOException {
        assertTrue(write(0) && write(1) && write(2));

        writer.reclaim(page(3));
        assertEquals(3, queued.size());
        writer.reclaim(memory.slice(2 * BYTES - 1, 1));
        assertEquals(List.of(0L), List.copyOf(queued));
        assertTrue(writer.isInFlight(0, 1));
    }

    @Test
    void waitingForBufferMemoryCountsAsDiskLatency() throws IOException {
        diskNanos = 1_000_000_000;
        assertTrue(write(0));
        writer.reclaim(page(0));

        assertTrue(write(1));
        assertFalse(write(2));
    }

    @Test
    void waitingInASyncDoesNotCountAsDiskLatency() throws IOException {
        diskNanos = 1_000_000_000;
        assertTrue(write(0));
        writer.settle();

        assertTrue(write(1) && write(2));
    }

    @Test
    void aFailedOrShortWriteAndLaterWritesUseThePageCache() throws IOException {
        outcomes.put(2L * BYTES, -5L);
        outcomes.put(0L, 512L);
        assertTrue(write(0) && write(1) && write(2));

        writer.reclaim(page(2));

        assertEquals(List.of(2L, 0L), cached);
        assertFalse(write(3));
    }

    @Test
    void aRejectedWriteIsInThePageCacheBeforeItIsAcknowledged() throws IOException {
        refusesAtOnce = true;
        assertTrue(write(0));
        assertEquals(List.of(0L), cached);
    }

    @Test
    void noSyncSucceedsOnceAReaderHasLostTrack() throws IOException {
        outcomes.put(0L, -5L);
        heapFull = true;
        assertTrue(write(0));

        assertThrows(OutOfMemoryError.class, writer::settle);
        assertThrows(IOException.class, writer::settle);
    }

    /** A reader may be the first to see the error, and may swallow it. */
    @Test
    void aWriteThatIsLostFailsEveryLaterSync() throws IOException {
        outcomes.put(0L, -5L);
        broken = true;
        assertTrue(write(0));

        assertThrows(IOException.class, writer::settle);
        broken = false;
        assertFalse(write(1));
        assertThrows(IOException.class, writer::settle);
        assertTrue(writer.isInFlight(0, 1));
    }
}
