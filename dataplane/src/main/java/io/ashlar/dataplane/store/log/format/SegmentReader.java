package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.dataplane.store.file.ByteSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/** Reads the records of one segment sequentially, through a buffer. */
public final class SegmentReader {

    private static final int WINDOW = 256 << 10;

    private final ByteSource log;
    private final long end;
    private final long salt;
    private final ByteBuffer window;
    private long windowAt;

    /** Creates a reader for the segment that ends at offset {@code end} and has this salt. */
    public SegmentReader(ByteSource log, long end, long salt) {
        this(log, end, salt, WINDOW);
    }

    /**
     * Creates a reader with a buffer of this size, which must hold a header, and a block for {@link
     * #payloadIsIntact}.
     */
    public SegmentReader(ByteSource log, long end, long salt, int windowBytes) {
        this.window = ByteBuffer.allocate(windowBytes).order(ByteOrder.LITTLE_ENDIAN).limit(0);
        this.log = log;
        this.end = end;
        this.salt = salt;
    }

    /** Returns the record at an offset, if its header and body are intact and its salt matches. */
    public Optional<RecordFrame> record(long at) throws IOException {
        if (at + RecordFrame.HEADER > end) {
            return Optional.empty();
        }
        ByteBuffer header = bytes(at, RecordFrame.HEADER);
        Optional<RecordFrame> frame =
                header.remaining() < RecordFrame.HEADER
                        ? Optional.empty()
                        : RecordFrame.decode(header)
                                .filter(f -> f.salt() == salt && at + f.recordBytes() <= end);
        if (frame.isEmpty()) {
            return frame;
        }
        ByteBuffer header0 = ByteBuffer.allocate(RecordFrame.HEADER).put(header).flip();
        byte[] body = new byte[frame.get().bodyBytes()];
        int n = copy(at + RecordFrame.HEADER, body);
        return n < body.length ? Optional.empty() : frame.get().withBody(header0, body);
    }

    /** Returns whether the payload matches its checksums. */
    public boolean payloadIsIntact(RecordFrame frame, long at) throws IOException {
        if (frame.record().type().isOfMap()) {
            byte[] payload = new byte[frame.payloadBytes()];
            int n = copy(at + RecordFrame.payloadOffset(frame.bodyBytes()), payload);
            int checksum = Checksum.of(payload, 0, payload.length);
            return n == payload.length && checksum == frame.record().fields().getInt();
        }
        byte[] stored = new byte[Blocks.SIZE];
        long from = at + RecordFrame.payloadOffset(frame.bodyBytes());
        int total = 0;
        for (PayloadBlock block : frame.blocks()) {
            ByteBuffer found = bytes(from + block.offset(), block.length());
            if (found.remaining() < block.length()) {
                return false;
            }
            found.get(stored, 0, block.length());
            if (!BlockCodec.isIntact(stored, 0, block.length(), block.checksum())) {
                return false;
            }
            total += block.length() + frame.tagBytes();
        }
        return total == frame.payloadBytes();
    }

    /** Returns the blocks of a change without their tags; empty if any is unreadable or damaged. */
    public Optional<byte[]> changedBlocks(RecordFrame frame, long at) throws IOException {
        List<PayloadBlock> blocks = frame.blocks();
        byte[] bytes = new byte[blocks.size() << Blocks.SHIFT];
        long from = at + RecordFrame.payloadOffset(frame.bodyBytes());
        for (int i = 0; i < blocks.size(); i++) {
            ByteBuffer found = bytes(from + blocks.get(i).offset(), Blocks.SIZE);
            if (found.remaining() < Blocks.SIZE) {
                return Optional.empty();
            }
            found.get(bytes, i << Blocks.SHIFT, Blocks.SIZE);
            if (Checksum.ofBlock(bytes, i << Blocks.SHIFT) != blocks.get(i).checksum()) {
                return Optional.empty();
            }
        }
        return Optional.of(bytes);
    }

    private int copy(long at, byte[] target) throws IOException {
        if (target.length > window.capacity()) {
            return log.read(ByteBuffer.wrap(target), at);
        }
        ByteBuffer found = bytes(at, target.length);
        int length = found.remaining();
        found.get(target, 0, length);
        return length;
    }

    /** Returns {@code length} bytes from an offset, or fewer at the end of the file. */
    private ByteBuffer bytes(long at, int length) throws IOException {
        if (at < windowAt || at + length > windowAt + window.limit()) {
            fill(at, length);
        }
        int offset = (int) (at - windowAt);
        return window.slice(offset, Math.min(length, window.limit() - offset));
    }

    /**
     * Fills the buffer, but not beyond the segment's end, because the next segment may be receiving
     * direct writes. If that fails, reads only the requested bytes: the bad sector may lie beyond
     * them.
     */
    private void fill(long at, int length) throws IOException {
        windowAt = at;
        try {
            log.read(window.clear().limit(Math.clamp(end - at, 0, window.capacity())), at);
        } catch (IOException e) {
            log.read(window.clear().limit(length), at);
        }
        window.flip();
    }
}
