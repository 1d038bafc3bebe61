package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the blocks of a write that are stored as zero records instead of data. The scan of a block
 * stops at its first non-zero byte, so it costs ordinary data a few nanoseconds per block.
 */
public final class ZeroBlocks {

    /**
     * The shortest run that is taken out of a write with other data, 64 KiB. Each run adds up to
     * two journal records, and a write of at most this size is never split.
     */
    static final int MIN_RUN = 16;

    private static final byte[] ZEROS = new byte[Blocks.SIZE];

    private ZeroBlocks() {}

    /**
     * Returns the runs of zero blocks in ascending order: the whole write if it is all zeros, and
     * otherwise each run of at least {@link #MIN_RUN} blocks.
     *
     * @param data whole blocks of plaintext
     */
    public static List<BlockRange> in(byte[] data) {
        int blocks = data.length >>> Blocks.SHIFT;
        int shortest = Math.min(MIN_RUN, blocks);
        List<BlockRange> runs = List.of();
        int start = 0;
        while (start + shortest <= blocks) {
            int end = start;
            while (end < blocks && isZero(data, end)) {
                end++;
            }
            if (end - start >= shortest) {
                runs = runs.isEmpty() ? new ArrayList<>() : runs;
                runs.add(new BlockRange(start, end - start));
            }
            start = end + 1;
        }
        return runs;
    }

    /**
     * Returns blocks as a volume stores them. Runs of zeros are not encrypted, and so not stored.
     */
    public static Payload sealed(BlockCipher cipher, long first, Payload plain) {
        if (cipher.equals(BlockCipher.NONE)) {
            return plain;
        }
        Payload sealed = cipher.seal(first, plain.bytes());
        for (BlockRange run : in(plain.bytes())) {
            int from = (int) run.first();
            int to = (int) run.end();
            Arrays.fill(sealed.bytes(), from << Blocks.SHIFT, to << Blocks.SHIFT, (byte) 0);
            Arrays.fill(sealed.checksums(), from, to, Checksum.ZERO_BLOCK);
        }
        return sealed;
    }

    private static boolean isZero(byte[] data, int block) {
        int from = block << Blocks.SHIFT;
        return Arrays.equals(data, from, from + Blocks.SIZE, ZEROS, 0, Blocks.SIZE);
    }
}
