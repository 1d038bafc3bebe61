package io.ashlar.dataplane.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.ArrayDeque;

/**
 * The send queue for a connection's replies. Replies wait as heap arrays, and are copied into
 * pooled direct buffers only while the channel is writable. Many small replies thus share a system
 * call, and a client that reads slowly ties up no direct memory beyond the channel's high-water
 * mark.
 *
 * <p>A request counts towards the connection's limit on bytes in flight ({@code Window}) until the
 * socket has accepted its reply, so memory use stays bounded however slowly the client reads.
 * Confined to the channel's loop.
 */
public final class Outbox {

    private static final int PIECE_BYTES = 256 << 10;

    /**
     * A part of a reply, as a slice of an array. Unless {@code cost} is negative, that many bytes
     * of the connection's window are released once the slice is sent.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(byte[] bytes, int from, int to, long cost) {}

    private static final long NO_COST = -1;

    private final Channel channel;
    private final Window window;
    private final Runnable sent;
    private final ArrayDeque<Part> parts = new ArrayDeque<>();
    private final StallDetector outgoing = new StallDetector();
    private long queued;
    private int copied;
    private long held;

    /** How many bytes of the next reply were already sent as close probes. */
    private int ahead;

    private int leavingRequests;
    private long leavingCost;

    /**
     * Creates a queue. {@code sent} runs when replies that had to wait for the socket have been
     * sent.
     */
    public Outbox(Channel channel, Window window, Runnable sent) {
        this.channel = channel;
        this.window = window;
        this.sent = sent;
    }

    /** Returns whether queued replies are making no progress; see {@link StallDetector}. */
    public boolean stalled(long nowNanos, long stallNanos) {
        return outgoing.stalled(held > 0, nowNanos, stallNanos);
    }

    /** Appends a part of a reply. */
    public void add(byte[] bytes, int from, int to) {
        append(new Part(bytes, from + ahead, to, NO_COST));
        ahead = 0;
    }

    /**
     * Appends the last part of a reply. {@code cost} is the number of bytes that its request
     * reserved in the window.
     */
    public void addLast(byte[] bytes, int from, int to, long cost) {
        held += cost;
        append(new Part(bytes, from + ahead, to, cost));
        ahead = 0;
    }

    /**
     * Queues one byte as a close probe, if nothing else is queued. The byte is the next one of
     * {@code magic}, with which every reply starts, so it can be sent before the reply is known.
     */
    public void addAhead(byte[] magic) {
        if (parts.isEmpty() && ahead < magic.length) {
            append(new Part(magic, ahead, ahead + 1, NO_COST));
            ahead++;
        }
    }

    private void append(Part part) {
        parts.add(part);
        queued += part.to - part.from;
    }

    /** Returns whether all replies were passed to the channel. */
    public boolean isEmpty() {
        return parts.isEmpty();
    }

    /** Writes while the channel is writable, and flushes it. */
    public void drain() {
        boolean wrote = false;
        while (!parts.isEmpty() && channel.isWritable()) {
            var _ = channel.write(nextPiece(), channel.voidPromise());
            wrote = true;
        }
        if (wrote) {
            channel.flush();
            giveWhenSent();
        }
    }

    private void giveWhenSent() {
        int requests = leavingRequests;
        long cost = leavingCost;
        leavingRequests = 0;
        leavingCost = 0;
        if (requests == 0) {
            return;
        }
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        if (unsent == null || unsent.totalPendingWriteBytes() == 0) {
            give(requests, cost);
        } else {
            // Writes complete in order, so this empty one completes after all earlier data.
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(_ -> {
                        give(requests, cost);
                        sent.run();
                    });
        }
    }

    private void give(int requests, long cost) {
        held -= cost;
        window.give(requests, cost);
    }

    /** Discards the queued replies after the channel has closed. */
    public void clear() {
        while (!parts.isEmpty()) {
            long cost = parts.removeFirst().cost;
            if (cost != NO_COST) {
                give(1, cost);
            }
        }
        queued = 0;
    }

    private ByteBuf nextPiece() {
        int capacity = (int) Math.min(queued, PIECE_BYTES);
        ByteBuf piece = channel.alloc().directBuffer(capacity, capacity);
        while (piece.isWritable()) {
            Part part = parts.getFirst();
            int start = part.from + copied;
            int count = Math.min(part.to - start, piece.writableBytes());
            piece.writeBytes(part.bytes, start, count);
            copied += count;
            if (start + count == part.to) {
                finishFirst();
            }
        }
        queued -= capacity;
        outgoing.moved(capacity);
        return piece;
    }

    private void finishFirst() {
        Part part = parts.removeFirst();
        copied = 0;
        if (part.cost != NO_COST) {
            leavingRequests++;
            leavingCost += part.cost;
        }
    }
}
