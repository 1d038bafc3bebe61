package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Appends versions of blocks of one map page in a RELOCATE record. If that does not fit into the
 * rest of the current segment, it is split. Without splitting, the unused ends of small segments
 * could waste as much space as cleaning frees. Runs on the device thread.
 */
final class Relocation {
    private final LogTail tail;
    private final Appender appender;
    private final MirrorState mirror;
    private final int page;

    /** Whether the record states that all its versions are current ones. */
    private final boolean current;

    private final ByteBuffer body;
    private byte[] payload = LogRecord.NO_BODY;
    private int payloadBytes;
    private long appendedBytes;

    Relocation(
            LogTail tail,
            Appender appender,
            MirrorState mirror,
            int page,
            int maxBlocks,
            boolean current) {
        this.current = current;
        this.tail = tail;
        this.appender = appender;
        this.mirror = mirror;
        this.page = page;
        this.body =
                ByteBuffer.allocate(Math.min(maxBlocks, Blocks.PER_PAGE) * BlockEntry.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Adds a live version, whose stored form is at the start of {@code stored}. */
    void add(BlockEntry entry, byte[] stored) throws IOException {
        if (!body.hasRemaining() || fillsSegment()) {
            append();
        }
        if (payload.length == 0) {
            payload = new byte[body.capacity() / BlockEntry.BYTES * Blocks.SIZE];
        }
        entry.write(body);
        System.arraycopy(stored, 0, payload, payloadBytes, entry.storedBytes());
        payloadBytes += entry.storedBytes();
    }

    /** Appends the last record, and returns the bytes of block data in all of them. */
    long finish() throws IOException {
        append();
        return appendedBytes;
    }

    /** Returns whether one more block may not fit into the segment that takes this record. */
    private boolean fillsSegment() {
        int blocks = body.position() / BlockEntry.BYTES;
        boolean fitsCurrent =
                tail.paddedBytes(body.position(), payloadBytes, blocks) <= tail.remainingBytes();
        long more =
                tail.paddedBytes(
                        body.position() + BlockEntry.BYTES, payloadBytes + Blocks.SIZE, blocks + 1);
        return more > (fitsCurrent ? tail.remainingBytes() : tail.maxRecordBytes());
    }

    private void append() throws IOException {
        if (body.position() == 0) {
            return;
        }
        byte[] entries = Arrays.copyOf(body.array(), body.position());
        appender.append(
                mirror,
                new LogRecord(
                        RecordType.RELOCATE,
                        current,
                        mirror.row.owner(),
                        Position.START,
                        page,
                        entries.length / BlockEntry.BYTES,
                        0,
                        entries),
                payloadBytes == payload.length ? payload : Arrays.copyOf(payload, payloadBytes));
        appendedBytes += payloadBytes;
        payloadBytes = 0;
        body.clear();
    }
}
