package io.ashlar.dataplane.store.log.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.store.log.state.LogRange;
import java.util.BitSet;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CacheAdmissionTest {
    private final CacheAdmission admission = new CacheAdmission();
    private final Random random = new Random(1);

    private boolean admits(long block) {
        return admission.admits(new LogRange(block * 4608 + 64, 4096));
    }

    @Test
    void admitsASampleOfReadsThatNeverRepeat() {
        assertEquals(
                100,
                random.longs(100L * CacheAdmission.SAMPLE_INTERVAL, 0, 1L << 34)
                        .filter(this::admits)
                        .count());
    }

    @Test
    void admitsRepeatedAndSequentialReads() {
        assertFalse(admits(5000));
        assertTrue(LongStream.range(5000, 9000).allMatch(this::admits));
    }

    /** If every read were admitted, three passes would cache 95 %. */
    @Test
    void aLargeWorkingSetIsCachedAfterFourPasses() {
        int blocks = 1 << 18;
        BitSet cached = new BitSet();
        for (int block : random.ints(4L * blocks, 0, blocks).toArray()) {
            if (cached.get(block)) {
                admission.hit();
            } else {
                cached.set(block, admits(block));
            }
        }
        assertTrue(cached.cardinality() > 0.94 * blocks, cached.cardinality() + " blocks");
    }
}
