package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Checksums of a volume's content, one for each part of 128 MiB. Each is a sum over the blocks, and
 * depends on their data and position, but not on the order in which they are added. Blocks of zeros
 * add nothing, so it does not matter whether they are allocated. Thread-safe.
 */
final class ContentChecksum {
    private static final byte[] ZEROS = new byte[Blocks.SIZE];

    private final AtomicLongArray parts;
    private final AtomicLong blocks = new AtomicLong();

    ContentChecksum(long sizeBytes) {
        this.parts = new AtomicLongArray(Math.toIntExact(Math.ceilDiv(sizeBytes, Leaf.BYTES)));
    }

    /**
     * Adds the blocks from an aligned offset on. Only the volume's last block may be incomplete.
     */
    void add(long offset, byte[] data, int from, int count) {
        for (int done = 0; done < count; done += Blocks.SIZE) {
            int start = from + done;
            int length = Math.min(Blocks.SIZE, count - done);
            if (!Arrays.equals(data, start, start + length, ZEROS, 0, length)) {
                CRC32C crc = new CRC32C();
                crc.update(data, start, length);
                long block = (offset + done) / Blocks.SIZE;
                parts.addAndGet(
                        (int) (block / Leaf.BLOCKS),
                        mix(((block % Leaf.BLOCKS + 1) << Integer.SIZE) | crc.getValue()));
            }
        }
        blocks.addAndGet(Math.ceilDiv(count, Blocks.SIZE));
    }

    /** A bijection that spreads every bit, so that the changes of two blocks do not cancel out. */
    private static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ (bits >>> 27)) * 0x94D049BB133111EBL;
        return bits ^ (bits >>> 31);
    }

    /** The size of the blocks that were added, including those of zeros. */
    long bytes() {
        return blocks.get() * Blocks.SIZE;
    }

    /** Returns the offset of the first part whose content differs. */
    OptionalLong firstDifference(ContentChecksum other) {
        return IntStream.range(0, parts.length())
                .filter(part -> parts.get(part) != other.parts.get(part))
                .mapToLong(part -> part * Leaf.BYTES)
                .findFirst();
    }
}
