package io.ashlar.dataplane.store.log.format;

import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Converts a block to and from its stored form. A stored block of 4096 bytes is the block itself. A
 * shorter one has a checksum, the length of a zstd frame, the frame, and zeros up to a multiple of
 * {@link #UNIT}. Thread-safe.
 */
public final class BlockCodec {

    /** The length of a stored block is a multiple of this. */
    public static final int UNIT = 128;

    /** A smaller saving is not worth decompressing on each read. */
    private static final int MAX_COMPRESSED = Blocks.SIZE / 8 * 7;

    private static final int LENGTH_AT = Integer.BYTES;
    private static final int FRAME_AT = LENGTH_AT + Short.BYTES;
    private static final int LEVEL = 1;

    // The idle contexts. They hold native memory, which a thread-local would lose with its thread.
    private static final Queue<ZstdCompressCtx> COMPRESSORS = new ConcurrentLinkedQueue<>();
    private static final Queue<ZstdDecompressCtx> DECOMPRESSORS = new ConcurrentLinkedQueue<>();

    private BlockCodec() {}

    /** Loads the native library, unless it is loaded. */
    public static void load() throws IOException {
        try {
            Native.load();
        } catch (LinkageError e) {
            throw new IOException(
                    "cannot load zstd: name a directory in TMPDIR that has space and is not mounted noexec; "
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * Returns the stored form of a block. It is compressed only if it was decoded again to the same
     * bytes.
     */
    public static byte[] encode(byte[] source, int from, int checksum) {
        byte[] plain = Arrays.copyOfRange(source, from, from + Blocks.SIZE);
        byte[] frame = compress(plain);
        int length = storedLength(frame);
        if (length == Blocks.SIZE) {
            return plain;
        }
        byte[] stored = new byte[length];
        fields(stored).putShort(LENGTH_AT, (short) frame.length).put(FRAME_AT, frame);
        fields(stored).putInt(0, storedChecksum(stored, 0, length, checksum));
        byte[] again = new byte[Blocks.SIZE];
        return decode(stored, 0, length, checksum, again, 0) && Arrays.equals(again, plain)
                ? stored
                : plain;
    }

    /** Returns the length of a block's stored form. */
    public static int encodedLength(byte[] plain) {
        return storedLength(compress(plain));
    }

    private static byte[] compress(byte[] plain) {
        ZstdCompressCtx zstd =
                Objects.requireNonNullElseGet(
                        COMPRESSORS.poll(), () -> new ZstdCompressCtx().setLevel(LEVEL));
        try {
            return zstd.compress(plain);
        } finally {
            COMPRESSORS.add(zstd);
        }
    }

    private static int storedLength(byte[] frame) {
        int length = Math.ceilDiv(FRAME_AT + frame.length, UNIT) * UNIT;
        return length > MAX_COMPRESSED ? Blocks.SIZE : length;
    }

    /**
     * Returns whether these bytes are the stored form of a block with this checksum. It does not
     * decompress them.
     */
    public static boolean isIntact(byte[] stored, int from, int length, int checksum) {
        return length == Blocks.SIZE
                ? Checksum.ofBlock(stored, from) == checksum
                : fields(stored).getInt(from) == storedChecksum(stored, from, length, checksum);
    }

    /** Writes the block to {@code target}, and returns whether it has this checksum. */
    public static boolean decode(
            byte[] stored, int from, int length, int checksum, byte[] target, int to) {
        if (!isIntact(stored, from, length, checksum)) {
            return false;
        }
        if (length == Blocks.SIZE) {
            System.arraycopy(stored, from, target, to, length);
            return true;
        }
        int frameBytes =
                Math.clamp(fields(stored).getShort(from + LENGTH_AT), 0, length - FRAME_AT);
        ZstdDecompressCtx zstd =
                Objects.requireNonNullElseGet(DECOMPRESSORS.poll(), ZstdDecompressCtx::new);
        try {
            return zstd.decompressByteArray(
                                    target, to, Blocks.SIZE, stored, from + FRAME_AT, frameBytes)
                            == Blocks.SIZE
                    && Checksum.ofBlock(target, to) == checksum;
        } catch (ZstdException _) {
            return false;
        } finally {
            DECOMPRESSORS.add(zstd);
        }
    }

    /**
     * Includes the block's own checksum, so that another block from an earlier use of the segment
     * does not match.
     */
    private static int storedChecksum(byte[] stored, int from, int length, int checksum) {
        return Checksum.of(stored, from + LENGTH_AT, length - LENGTH_AT) ^ checksum;
    }

    private static ByteBuffer fields(byte[] stored) {
        return ByteBuffer.wrap(stored).order(ByteOrder.LITTLE_ENDIAN);
    }
}
