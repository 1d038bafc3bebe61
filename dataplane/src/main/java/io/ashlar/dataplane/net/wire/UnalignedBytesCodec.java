package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.message.RaggedBytes;

/**
 * Encodes an unaligned byte range ({@link RaggedBytes}). Whole blocks form the payload, with their
 * checksums. The partial blocks at both ends go into the body, which has its own checksum.
 */
final class UnalignedBytesCodec {

    private UnalignedBytesCodec() {}

    static void put(FrameWriter out, RaggedBytes bytes, boolean flag) {
        if (bytes.length() > WireCodec.MAX_BLOCKS * Blocks.SIZE) {
            throw new IllegalArgumentException(bytes.length() + " bytes in one frame");
        }
        out.i64(bytes.offset())
                .u16(bytes.head().length)
                .u16(bytes.tail().length)
                .u8(flag ? 1 : 0)
                .zeros(3)
                .bytes(bytes.head())
                .bytes(bytes.tail())
                .payload(bytes.blocks());
    }

    /** A decoded byte range with its flag. */
    record Flagged(RaggedBytes bytes, boolean flag) {}

    static Flagged take(BodyReader body) {
        long offset = body.i64();
        int head = body.u16();
        int tail = body.u16();
        boolean flag = body.bool();
        body.zeros(3);
        byte[] before = body.bytes(head);
        byte[] after = body.bytes(tail);
        RaggedBytes bytes = new RaggedBytes(offset, before, body.payload(body.blocksLeft()), after);
        return new Flagged(bytes, flag);
    }
}
