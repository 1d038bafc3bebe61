package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.metadata.model.MirrorSpace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The blocks of a simulated volume or snapshot. A block's content is one number, and 0 stands for
 * zeros.
 */
final class ModelImage {
    static final int MAX_BLOCKS = 12;

    /** Lists are short, so that a transfer needs several. */
    private static final int LISTED_BLOCKS = 5;

    private final int[] values;
    private final long[] seqs;

    ModelImage() {
        values = new int[MAX_BLOCKS];
        seqs = new long[MAX_BLOCKS];
    }

    ModelImage(ModelImage other) {
        values = other.values.clone();
        seqs = other.seqs.clone();
    }

    void put(int block, int value, long seq) {
        values[block] = value;
        seqs[block] = seq;
    }

    /** Returns the sequence number of the write that a block holds. */
    long seq(int block) {
        return seqs[block];
    }

    List<Integer> content() {
        return IntStream.of(values).boxed().toList();
    }

    ChangeList changes(Optional<Long> since, long from, long size) {
        long end = Math.min(size, from + LISTED_BLOCKS * Blocks.SIZE);
        List<ChangedRange> ranges = new ArrayList<>();
        for (long at = from; at < end; at += Blocks.SIZE) {
            int block = (int) (at / Blocks.SIZE);
            if (since.isPresent() ? seqs[block] > since.get() : values[block] != 0) {
                ranges.add(new ChangedRange(at, Blocks.SIZE, values[block] != 0));
            }
        }
        return new ChangeList(ranges, end == size ? ChangeList.END : end);
    }

    static IntStream blocks(ChangedRange range) {
        assertEquals(0, (range.offset() | range.length()) % Blocks.SIZE, range::toString);
        int first = (int) (range.offset() / Blocks.SIZE);
        return IntStream.range(first, first + (int) (range.length() / Blocks.SIZE));
    }

    byte[] read(int[] blocks) {
        ByteBuffer bytes = ByteBuffer.allocate(blocks.length * Blocks.SIZE);
        for (int i = 0; i < blocks.length; i++) {
            bytes.putInt(i * Blocks.SIZE, values[blocks[i]]);
        }
        return bytes.array();
    }

    /** Returns a span for each version of a block in these images, which are ordered by age. */
    static List<MirrorSpace.Span> spans(List<ModelImage> images) {
        List<MirrorSpace.Span> spans = new ArrayList<>();
        for (int block = 0; block < MAX_BLOCKS; block++) {
            int first = 0;
            for (int i = 0; i < images.size(); i++) {
                if (i + 1 == images.size()
                        || images.get(i + 1).seqs[block] != images.get(i).seqs[block]) {
                    if (images.get(i).values[block] != 0) {
                        spans.add(new MirrorSpace.Span(first, i, Blocks.SIZE));
                    }
                    first = i + 1;
                }
            }
        }
        return spans;
    }
}
