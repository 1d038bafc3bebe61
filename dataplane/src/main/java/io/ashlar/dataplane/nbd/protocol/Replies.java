package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.dataplane.volume.Allocation;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Encodes replies in the format that a session negotiated. The caller appends read payloads. */
public final class Replies {

    /** NBD_REPLY_TYPE_*. */
    public static final int NONE = 0;

    public static final int OFFSET_DATA = 1;
    public static final int OFFSET_HOLE = 2;
    public static final int BLOCK_STATUS = 5;
    public static final int BLOCK_STATUS_EXT = 6;
    public static final int ERROR = 0x8001;

    /** NBD_REPLY_FLAG_DONE. */
    public static final int DONE = 1;

    /** The most descriptors in one block status reply. A client requests the rest separately. */
    public static final int MAX_DESCRIPTORS = 8192;

    /** The longest run of whole blocks that fits the 32-bit length of a compact descriptor. */
    private static final long MAX_COMPACT_RUN = 0xfffff000L;

    private final Dialect dialect;

    public Replies(Dialect dialect) {
        this.dialect = dialect;
    }

    /** Returns the magic number that starts every reply. */
    public byte[] magic() {
        return Arrays.copyOf(success(new RequestHeader(0, 0, 0, 0, 0)), Integer.BYTES);
    }

    /**
     * Encodes a success without payload. With simple replies, this is also the header of read data.
     */
    public byte[] success(RequestHeader request) {
        return dialect == Dialect.SIMPLE
                ? simple(request, 0)
                : chunk(request, DONE, NONE, 0, 0).array();
    }

    /** Encodes an error reply. */
    public byte[] failure(RequestHeader request, NbdError error, String message) {
        if (dialect == Dialect.SIMPLE) {
            return simple(request, error.number());
        }
        byte[] text = Text.encode(message);
        return chunk(request, DONE, ERROR, 6L + text.length, 6 + text.length)
                .putInt(error.number())
                .putShort((short) text.length)
                .put(text)
                .array();
    }

    /** Encodes the header of a data chunk with {@code bytes} bytes at {@code offset}. */
    public byte[] data(RequestHeader request, int flags, long offset, int bytes) {
        return chunk(request, flags, OFFSET_DATA, 8L + bytes, 8).putLong(offset).array();
    }

    /** Encodes a hole chunk: {@code bytes} zeros at {@code offset}. */
    public byte[] hole(RequestHeader request, int flags, long offset, int bytes) {
        return chunk(request, flags, OFFSET_HOLE, 12, 12).putLong(offset).putInt(bytes).array();
    }

    /** Encodes a block status reply, with one chunk for each context. */
    public byte[] status(RequestHeader request, List<ContextStatus> contexts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        int left = contexts.size();
        for (ContextStatus context : contexts) {
            all.writeBytes(status(request, --left == 0 ? DONE : 0, context));
        }
        return all.toByteArray();
    }

    private byte[] status(RequestHeader request, int chunkFlags, ContextStatus context) {
        List<Allocation> runs = context.runs();
        boolean extended = dialect == Dialect.EXTENDED;
        int most = request.has(Command.REQ_ONE) ? 1 : Math.min(runs.size(), MAX_DESCRIPTORS);
        ByteBuffer payload = ByteBuffer.allocate(extended ? 8 + 16 * most : 4 + 8 * most);
        payload.putInt(context.id());
        if (extended) {
            payload.putInt(0); // the count, not known yet
        }
        int count = 0;
        long left = request.length();
        while (count < most && left > 0) {
            Allocation run = runs.get(count++);
            long length = Math.min(run.length(), left);
            if (extended) {
                payload.putLong(length).putLong(context.flags(run));
                left -= length;
            } else {
                long told = Math.min(length, MAX_COMPACT_RUN);
                payload.putInt((int) told).putInt(context.flags(run));
                left = told < length ? 0 : left - told; // a truncated run must be the last
            }
        }
        if (extended) {
            payload.putInt(4, count);
        }
        payload.flip();
        int type = extended ? BLOCK_STATUS_EXT : BLOCK_STATUS;
        int bytes = payload.remaining();
        return chunk(request, chunkFlags, type, bytes, bytes).put(payload).array();
    }

    private static byte[] simple(RequestHeader request, int error) {
        return ByteBuffer.allocate(Dialect.SIMPLE.replyBytes())
                .putInt(Magic.SIMPLE_REPLY)
                .putInt(error)
                .putLong(request.cookie())
                .array();
    }

    /** Writes a chunk header into a buffer with {@code room} more bytes for its payload. */
    private ByteBuffer chunk(RequestHeader request, int flags, int type, long payload, int room) {
        ByteBuffer chunk = ByteBuffer.allocate(dialect.replyBytes() + room);
        if (dialect == Dialect.EXTENDED) {
            return chunk.putInt(Magic.EXTENDED_REPLY)
                    .putShort((short) flags)
                    .putShort((short) type)
                    .putLong(request.cookie())
                    .putLong(request.offset())
                    .putLong(payload);
        }
        return chunk.putInt(Magic.STRUCTURED_REPLY)
                .putShort((short) flags)
                .putShort((short) type)
                .putLong(request.cookie())
                .putInt((int) payload);
    }
}
