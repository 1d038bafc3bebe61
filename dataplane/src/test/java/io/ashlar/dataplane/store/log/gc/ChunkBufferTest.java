package io.ashlar.dataplane.store.log.gc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.store.file.ByteSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ChunkBufferTest implements ByteSource {

    private static final int MIB = 1 << 20;
    private static final int START = 512;

    private final byte[] log = TestValues.random(1, 2 * MIB);
    private long unreadableAt = Long.MAX_VALUE;
    private long readUpTo;

    @Override
    public int read(ByteBuffer target, long at) {
        int length =
                (int) Math.min(target.remaining(), at > unreadableAt ? MIB : unreadableAt - at);
        target.put(log, (int) at, length);
        readUpTo = Math.max(readUpTo, at + length);
        return length;
    }

    private ChunkBuffer buffer(long segmentEnd) {
        return new ChunkBuffer(this, new Chunk.Start(START, segmentEnd, 0, () -> 1), new byte[MIB]);
    }

    private void assertReads(ChunkBuffer buffer, int at) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(100);
        assertEquals(100, buffer.read(target, at));
        assertArrayEquals(Arrays.copyOfRange(log, at, at + 100), target.array());
    }

    @Test
    void doesNotReadIntoTheNextSegment() throws IOException {
        assertReads(buffer(5000), START);
        assertEquals(5000, readUpTo);
    }

    @Test
    void readsWhatDoesNotFitFromTheLog() throws IOException {
        ChunkBuffer buffer = buffer(2 * MIB);
        assertReads(buffer, START + MIB - 50);
        assertTrue(buffer.copy(ByteBuffer.allocate(50), START + MIB - 50));
        assertFalse(buffer.copy(ByteBuffer.allocate(51), START + MIB - 50));
    }

    @Test
    void findsTheBytesAfterAnUnreadableSector() throws IOException {
        unreadableAt = 4096;
        ChunkBuffer buffer = buffer(2 * MIB);
        assertReads(buffer, START);
        assertReads(buffer, 8192);
        assertFalse(buffer.copy(ByteBuffer.allocate(100), 4000));
    }
}
