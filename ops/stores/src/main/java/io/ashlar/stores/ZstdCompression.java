package io.ashlar.stores;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.ashlar.common.objects.Compression;
import java.nio.ByteBuffer;

/**
 * Compresses backup data with Zstandard at its default level. If a sample does not shrink, it uses
 * a level that looks only for repetitions, at a fraction of the cost.
 */
public final class ZstdCompression implements Compression {

    private static final int DEFAULT_LEVEL = 3;
    private static final int FAST_LEVEL = -16;

    /** The sample takes a sixteenth of each block, from a different place in each. */
    private static final int BLOCK_BYTES = 4096;

    private static final int PIECE_BYTES = 256;
    private static final int MIN_SAMPLED_BLOCKS = 16;

    /** A sample that keeps more of its size counts as incompressible. */
    private static final double MAX_RATIO = 0.97;

    /** For {@link java.util.ServiceLoader}. */
    public ZstdCompression() {}

    @Override
    public ByteBuffer compress(byte[] bytes) {
        ByteBuffer frame = compress(bytes, mayShrink(bytes) ? DEFAULT_LEVEL : FAST_LEVEL);
        // Callers count only the frame's length against their memory limits.
        return frame.limit() < frame.capacity() * MAX_RATIO
                ? ByteBuffer.allocate(frame.limit()).put(frame).flip()
                : frame;
    }

    private static ByteBuffer compress(byte[] bytes, int level) {
        byte[] frame = new byte[Math.toIntExact(Zstd.compressBound(bytes.length))];
        return ByteBuffer.wrap(frame, 0, (int) Zstd.compress(frame, bytes, level));
    }

    private static boolean mayShrink(byte[] bytes) {
        int blocks = bytes.length / BLOCK_BYTES;
        if (blocks < MIN_SAMPLED_BLOCKS) {
            return true;
        }
        byte[] sample = new byte[blocks * PIECE_BYTES];
        for (int i = 0; i < blocks; i++) {
            int from = i * BLOCK_BYTES + i * PIECE_BYTES % BLOCK_BYTES;
            System.arraycopy(bytes, from, sample, i * PIECE_BYTES, PIECE_BYTES);
        }
        return compress(sample, 1).limit() < sample.length * MAX_RATIO;
    }

    @Override
    public byte[] decompress(ByteBuffer compressed, int size) {
        byte[] bytes = new byte[size];
        try {
            long length =
                    Zstd.decompressByteArray(
                            bytes,
                            0,
                            size,
                            compressed.array(),
                            compressed.arrayOffset() + compressed.position(),
                            compressed.remaining());
            if (length == size) {
                return bytes;
            }
        } catch (ZstdException e) {
            throw new IllegalArgumentException("no zstd frame", e);
        }
        throw new IllegalArgumentException("a zstd frame of another size");
    }
}
