package io.ashlar.dataplane.nbd.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Parses the client's byte stream into requests. After a header that announces a payload, the
 * caller must call either {@link #receive}, which copies the payload directly from the socket's
 * buffer into an array, or {@link #skip}, which discards it. The reader itself buffers only a
 * partial header.
 */
public final class RequestReader {

    /** The result of consuming input. */
    public enum Step {
        /** More bytes are needed. */
        STARVED,
        /** A header is complete. */
        HEADER,
        /** The payload announced by {@link #receive} or {@link #skip} is complete. */
        PAYLOAD,
        /** The magic number is wrong, so the stream cannot be parsed any further. */
        BROKEN
    }

    private static final byte[] NOTHING = {};

    private final Dialect dialect;
    private final ByteBuf partial;
    private RequestHeader header = new RequestHeader(0, 0, 0, 0, 0);
    private byte[] target = NOTHING;
    private int received;
    private long toSkip;
    private boolean inPayload;

    public RequestReader(Dialect dialect) {
        this.dialect = dialect;
        this.partial = Unpooled.buffer(dialect.requestBytes(), dialect.requestBytes());
    }

    /**
     * Returns an independent reader at this position, which skips the rest of a partial payload.
     */
    public RequestReader ahead() {
        RequestReader ahead = new RequestReader(dialect);
        ahead.partial.writeBytes(partial, 0, partial.writerIndex());
        if (inPayload) {
            ahead.skip(target.length - received + toSkip);
        }
        return ahead;
    }

    /** Returns the last complete header. */
    public RequestHeader header() {
        return header;
    }

    /** Returns the last complete payload, which the caller may keep. */
    public byte[] takePayload() {
        byte[] taken = target;
        target = NOTHING;
        return taken;
    }

    /** Reads the payload into this array until it is full. */
    public void receive(byte[] into) {
        target = into;
        received = 0;
        inPayload = true;
    }

    /** Discards the payload. */
    public void skip(long bytes) {
        receive(NOTHING);
        toSkip = bytes;
    }

    /** Returns whether the reader is inside a payload. */
    public boolean inPayload() {
        return inPayload;
    }

    /** Consumes bytes up to the end of the next step. */
    public Step next(ByteBuf in) {
        return inPayload ? payload(in) : header(in);
    }

    private Step payload(ByteBuf in) {
        int count = Math.min(target.length - received, in.readableBytes());
        in.readBytes(target, received, count);
        received += count;
        int skipped = (int) Math.min(toSkip, in.readableBytes());
        in.skipBytes(skipped);
        toSkip -= skipped;
        if (received < target.length || toSkip > 0) {
            return Step.STARVED;
        }
        inPayload = false;
        return Step.PAYLOAD;
    }

    private Step header(ByteBuf in) {
        int size = dialect.requestBytes();
        if (partial.writerIndex() == 0 && in.readableBytes() >= size) {
            return parse(in);
        }
        int count = Math.min(size - partial.writerIndex(), in.readableBytes());
        partial.writeBytes(in, count);
        if (partial.writerIndex() < size) {
            return Step.STARVED;
        }
        Step step = parse(partial);
        partial.clear();
        return step;
    }

    private Step parse(ByteBuf in) {
        boolean extended = dialect == Dialect.EXTENDED;
        if (in.readInt() != (extended ? Magic.EXTENDED_REQUEST : Magic.REQUEST)) {
            return Step.BROKEN;
        }
        int flags = in.readUnsignedShort();
        int type = in.readUnsignedShort();
        long cookie = in.readLong();
        long offset = in.readLong();
        long length = extended ? in.readLong() : in.readUnsignedInt();
        header = new RequestHeader(flags, type, cookie, offset, length);
        return Step.HEADER;
    }
}
