package io.ashlar.dataplane.message;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import java.util.Arrays;

/**
 * A possibly unaligned byte range of a volume, split at block boundaries. The whole blocks carry
 * their checksums (protocol.md, guarantee P10); the partial blocks at both ends have none.
 *
 * @param offset the byte offset in the volume
 * @param head the bytes before the first whole block, shorter than a block
 * @param blocks the whole blocks
 * @param tail the bytes after the last whole block, shorter than a block
 */
@SuppressWarnings("ArrayRecordComponent") // only tests compare it, by content
public record RaggedBytes(long offset, byte[] head, Payload blocks, byte[] tail) {

    private static final byte[] NOTHING = new byte[0];
    private static final int WITHIN = Blocks.SIZE - 1;

    /** Checks that the parts meet at block boundaries. */
    public RaggedBytes {
        boolean aligned = ((offset + head.length) & WITHIN) == 0;
        boolean headOnly = blocks.blocks() == 0 && tail.length == 0;
        if (offset < 0
                || head.length >= Blocks.SIZE
                || tail.length >= Blocks.SIZE
                || !(aligned || (headOnly && (offset & WITHIN) + head.length < Blocks.SIZE))
                || head.length + blocks.blocks() + tail.length == 0) {
            throw new IllegalArgumentException(
                    "%s + %s bytes, %s blocks, %s bytes"
                            .formatted(offset, head.length, blocks.blocks(), tail.length));
        }
    }

    /** Splits at least 1 byte and computes the checksums. Takes ownership of the array. */
    public static RaggedBytes of(long offset, byte[] bytes) {
        int within = (int) (offset & WITHIN);
        int head = within == 0 ? 0 : Math.min(bytes.length, Blocks.SIZE - within);
        int end = head + ((bytes.length - head) & ~WITHIN);
        return new RaggedBytes(
                offset, part(bytes, 0, head), Payload.of(part(bytes, head, end)), part(bytes, end));
    }

    private static byte[] part(byte[] bytes, int from) {
        return part(bytes, from, bytes.length);
    }

    private static byte[] part(byte[] bytes, int from, int to) {
        if (from == to) {
            return NOTHING;
        }
        return from == 0 && to == bytes.length ? bytes : Arrays.copyOfRange(bytes, from, to);
    }

    /** Returns the total number of bytes. */
    public int length() {
        return head.length + blocks.bytes().length + tail.length;
    }

    /** Returns all bytes in one array, which may be the array that was passed to {@link #of}. */
    public byte[] joined() {
        if (head.length == 0 && tail.length == 0) {
            return blocks.bytes();
        }
        byte[] all = new byte[length()];
        copyTo(all, 0);
        return all;
    }

    /** Copies all bytes into an array. */
    public void copyTo(byte[] target, int at) {
        int whole = blocks.bytes().length;
        System.arraycopy(head, 0, target, at, head.length);
        System.arraycopy(blocks.bytes(), 0, target, at + head.length, whole);
        System.arraycopy(tail, 0, target, at + head.length + whole, tail.length);
    }
}
