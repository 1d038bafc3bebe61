package io.ashlar.dataplane.store.log.gc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CompressionPaceTest {
    private final CompressionPace pace = new CompressionPace();

    @Test
    void writesSlowCompressionDownUnlessSpaceIsNeeded() {
        for (int i = 0; i < CompressionPace.IDLE_SECONDS; i++) {
            pace.tick();
        }
        pace.worked(CompressionPace.SLOW_BYTES);
        assertTrue(pace.mayWork(0.5));
        pace.written(2 << 20);
        assertFalse(pace.mayWork(0.69));
        assertTrue(pace.mayWork(0.7));
        pace.tick();
        assertTrue(pace.mayWork(0.5));
    }

    @Test
    void aWriteWaitsForABoundedAmountOfDataThatDoesNotCompress() {
        pace.arrived(1 << 20, false, 0.86);
        for (int page = 0; page < 16; page++) {
            assertTrue(pace.throttles());
            pace.compressed(1 << 20, 0);
        }
        assertFalse(pace.throttles());
    }

    @Test
    void asMuchAsWasCopiedIsCompressedAtFullSpeed() {
        pace.arrived(1 << 30, true, 0.5);
        assertFalse(pace.throttles());
        pace.compressed(1 << 29, 1 << 29);
        assertTrue(pace.mayWork(0.5));
        pace.compressed(1 << 29, 1 << 29);
        assertFalse(pace.mayWork(0.5));
    }
}
