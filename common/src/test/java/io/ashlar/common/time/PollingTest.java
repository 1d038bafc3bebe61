package io.ashlar.common.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PollingTest {

    private static final Duration LONG = Duration.ofMinutes(1);

    private int attempts;

    private int succeedThirdTime() {
        attempts++;
        if (attempts < 3) {
            throw new StorageException(ErrorCode.HELD, "attempt " + attempts);
        }
        return attempts;
    }

    private int retry(Duration timeout, ErrorCode temporary) {
        attempts = 0;
        return Polling.retry(timeout, Set.of(temporary), () -> succeedThirdTime());
    }

    @Test
    void retriesOnlyTemporaryFailuresAndOnlyInTime() {
        assertEquals(3, retry(LONG, ErrorCode.HELD));
        assertThrows(StorageException.class, () -> retry(LONG, ErrorCode.UNAVAILABLE));
        assertEquals(1, attempts);
        assertThrows(StorageException.class, () -> retry(Duration.ZERO, ErrorCode.HELD));
        assertEquals(1, attempts);
    }

    @Test
    void pollsUntilTheConditionHoldsOrTheTimeIsUp() {
        assertTrue(Polling.until(LONG, () -> ++attempts == 3));
        assertTrue(Polling.until(Duration.ZERO, () -> true));
        assertFalse(Polling.until(Duration.ZERO, () -> false));
    }

    @Test
    void anInterruptEndsTheWaitAndStaysSet() {
        Thread.currentThread().interrupt();
        assertFalse(Polling.until(LONG, () -> ++attempts == 2));
        assertTrue(Thread.interrupted());
    }
}
