package io.ashlar.ops.process;

import io.ashlar.common.block.Blocks;
import java.util.Arrays;
import java.util.SplittableRandom;

/** The kinds of data with which {@link SpaceIT} fills a device. */
enum SpaceData {
    PLAIN,
    COMPRESSED,
    /** Random data and then text, in a compressed volume. */
    MIXED,
    ENCRYPTED;

    static final int MIB = 1 << 20;

    /** A block of text has this many random bytes, and then spaces. */
    private static final int RANDOM_BYTES = 1536;

    /** The share of its size that a device counts for text. */
    private static final double TEXT_RATIO = 7.0 / 16;

    boolean compressed() {
        return this == COMPRESSED || this == MIXED;
    }

    /** Returns how many MiB take about this much space on a device. */
    int mebibytesIn(long storedBytes) {
        double ratio =
                switch (this) {
                    case PLAIN, ENCRYPTED -> 1;
                    case COMPRESSED -> TEXT_RATIO;
                    case MIXED -> (1 + 2 * TEXT_RATIO) / 3;
                };
        return (int) (storedBytes / ratio / MIB);
    }

    /** Returns one of {@code count} MiB; zeros if there is none with this index. */
    byte[] mebibyte(int index, int count) {
        byte[] bytes = new byte[MIB];
        if (index >= 0 && index < count) {
            new SplittableRandom(index).nextBytes(bytes);
            if (this != MIXED || index >= count / 3) {
                for (int at = 0; at < MIB; at += Blocks.SIZE) {
                    Arrays.fill(bytes, at + RANDOM_BYTES, at + Blocks.SIZE, (byte) ' ');
                }
            }
        }
        return bytes;
    }
}
