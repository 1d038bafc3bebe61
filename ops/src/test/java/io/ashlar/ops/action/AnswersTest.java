package io.ashlar.ops.action;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AnswersTest {

    @Test
    void anInterruptEndsTheRetries() {
        AtomicInteger attempts = new AtomicInteger();
        Supplier<String> request =
                () -> {
                    switch (attempts.incrementAndGet()) {
                        case 1 -> {}
                        case 2 -> Thread.currentThread().interrupt();
                        default -> {
                            return "answered";
                        }
                    }
                    throw new StorageException(ErrorCode.UNAVAILABLE, "no leader");
                };

        assertThrows(StorageException.class, () -> Answers.retryWhileUnavailable(request));

        assertTrue(Thread.interrupted());
        assertEquals(2, attempts.get());
    }
}
