package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A map of a part beside an array that says the same. */
class LeafTest {

    private static final int BLOCKS = 200;

    private final long[] expected = new long[BLOCKS];

    private static long[] told(Leaf leaf) {
        long[] told = new long[BLOCKS];
        for (Map.Entry<Integer, Leaf.Piece> entry : leaf.pieces().entrySet()) {
            Leaf.Piece piece = entry.getValue();
            for (int i = 0; i < piece.count(); i++) {
                assertEquals(0, told[entry.getKey() + i], "a block has two places");
                told[entry.getKey() + i] = piece.chunk().offset() * 1000L + piece.index() + i;
            }
        }
        return told;
    }

    @Test
    void knowsTheLastPlaceOfEveryBlock() {
        Random random = new Random(3);
        Leaf leaf = new Leaf();
        for (int i = 1; i < 3000; i++) {
            int first = random.nextInt(BLOCKS);
            int count = 1 + random.nextInt(Math.min(20, BLOCKS - first));
            if (random.nextInt(4) == 0) {
                leaf.clear(first, count);
                Arrays.fill(expected, first, first + count, 0);
            } else {
                int index = random.nextInt(5);
                Place chunk = new Place("pack-" + i % 7, i, 100 + i);
                leaf.put(first, new Leaf.Piece(count, chunk, index));
                for (int n = 0; n < count; n++) {
                    expected[first + n] = i * 1000L + index + n;
                }
            }
            assertArrayEquals(expected, told(leaf));
            if (i % 50 == 0) {
                leaf = Leaf.read(leaf.bytes());
                assertArrayEquals(expected, told(leaf));
            }
        }
        assertEquals(Arrays.stream(expected).filter(b -> b != 0).count(), leaf.blocks());
    }
}
