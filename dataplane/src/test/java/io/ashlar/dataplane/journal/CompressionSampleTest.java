package io.ashlar.dataplane.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.LongToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CompressionSampleTest {
    private static final long BLOCKS = 1L << 24;

    private final CompressionSample sample = new CompressionSample();

    private void measure(LongToIntFunction size) {
        List<Long> blocks = sample.unmeasured(Integer.MAX_VALUE);
        assertTrue(blocks.size() <= 2048, blocks.size() + " samples");
        blocks.forEach(block -> sample.measured(block, size.applyAsInt(block)));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 32, 256, 8192, BLOCKS / 2})
    void dataWithAnyPeriodIsEstimated(long period) {
        sample.add(0, BLOCKS);
        measure(block -> block / period % 2 == 0 ? 512 : 4096);
        assertEquals(2304, (double) sample.storedBytes(4096, 0, BLOCKS), 160);
    }

    @Test
    void eachRangeHasItsOwnRatio() {
        sample.add(0, BLOCKS);
        measure(block -> block < BLOCKS / 2 ? 4096 : 512);
        assertEquals(4096, sample.storedBytes(4096, 0, BLOCKS / 2));
        assertEquals(512, sample.storedBytes(4096, BLOCKS / 2, BLOCKS));
        assertEquals(512, sample.storedBytes(4096, BLOCKS - 1, BLOCKS));
    }

    @ParameterizedTest
    @CsvSource({"15, 4096", "16, 512"})
    void aPageWithFewBlocksStaysPlain(int blocks, long stored) {
        for (long page = 0; page < 100; page++) {
            for (long i = 0; i < blocks; i++) {
                sample.add(page * 256 + 2 * i, 1);
            }
        }
        measure(_ -> 512);
        assertEquals(stored, sample.storedBytes(4096, 0, BLOCKS));
    }
}
