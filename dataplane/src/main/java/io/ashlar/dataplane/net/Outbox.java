package io.ashlar.dataplane.net;

import io.ashlar.dataplane.net.wire.FrameWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;

/**
 * The send queue of a link. Frames are copied into direct buffers (chunks). A chunk is written to
 * the socket when it is full, or at the end of the event loop iteration. While the socket is
 * congested, only full chunks are written, so that memory use stays close to the number of queued
 * bytes. Confined to the link's loop.
 *
 * <p>The copy is deliberate. NIO would copy a heap array to direct memory anyway, and frames that
 * share a chunk need only one buffer, one Netty promise and one iovec (wire.md, "How frames are
 * written").
 */
final class Outbox {

    private static final int CHUNK_BYTES = 64 << 10;

    /**
     * The size of the first chunk. It is small, because most loop iterations send little, and each
     * loop caches small buffers.
     */
    private static final int FIRST_CHUNK_BYTES = 8 << 10;

    private final Channel channel;
    private final long maxBytes;
    private final LinkMetrics metrics;
    private final Runnable progress;

    private ByteBuf chunk = Unpooled.EMPTY_BUFFER;
    private int framesInChunk;
    private long waitingBytes;
    private int chunksInNetwork;
    private boolean turnEndAwaited;

    /** Whether chunks of an earlier iteration are still waiting for the socket. */
    private boolean behind;

    /**
     * Creates an empty queue.
     *
     * @param progress called when the socket has accepted a chunk and more data is queued
     */
    Outbox(Channel channel, long maxBytes, LinkMetrics metrics, Runnable progress) {
        this.progress = progress;
        this.channel = channel;
        this.maxBytes = maxBytes;
        this.metrics = metrics;
    }

    /** Queues the frame, or returns false if that would exceed the limit. */
    boolean add(FrameWriter frame) {
        int length = frame.length();
        if (waitingBytes + length > maxBytes) {
            return false;
        }
        frame.seal();
        while (!frame.moveTo(chunk)) {
            handOver();
            boolean little = waitingBytes == 0 && length <= FIRST_CHUNK_BYTES;
            int bytes = little ? FIRST_CHUNK_BYTES : CHUNK_BYTES;
            chunk = channel.alloc().directBuffer(bytes, bytes);
        }
        framesInChunk++;
        waitingBytes += length;
        awaitTurnEnd();
        return true;
    }

    private void awaitTurnEnd() {
        if (!turnEndAwaited) {
            turnEndAwaited = true;
            channel.eventLoop().execute(this::endTurn);
        }
    }

    private void endTurn() {
        turnEndAwaited = false;
        if (!behind) {
            handOver();
        }
        channel.flush();
        behind = chunksInNetwork > 0;
    }

    private void handOver() {
        int bytes = chunk.readableBytes();
        if (bytes == 0) {
            return;
        }
        metrics.sent(framesInChunk, bytes);
        chunksInNetwork++;
        channel.write(chunk).addListener(_ -> written(bytes));
        chunk = Unpooled.EMPTY_BUFFER;
        framesInChunk = 0;
    }

    private void written(int bytes) {
        waitingBytes -= bytes;
        chunksInNetwork--;
        if (waitingBytes > 0) {
            progress.run();
        }
        if (chunksInNetwork == 0) {
            behind = false;
            if (chunk.isReadable()) {
                awaitTurnEnd();
            }
        }
    }

    /** Sends immediately, unless earlier chunks are still waiting for the socket. */
    void flushUnlessBusy() {
        if (chunksInNetwork == 0) {
            flush();
        }
    }

    /** Sends immediately. */
    void flush() {
        handOver();
        channel.flush();
    }

    /** Releases the unsent chunk. Nothing may be added afterwards. */
    void release() {
        chunk.release();
        chunk = Unpooled.EMPTY_BUFFER;
    }
}
