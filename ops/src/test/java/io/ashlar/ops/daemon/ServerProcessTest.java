package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerProcessTest {

    private static final int FAILURES = 8;

    private final List<Duration> pauses = new ArrayList<>();
    private int attempts;

    private int startAfter(ErrorCode failure) {
        return ServerProcess.startWhenTheGroupServes(
                "s1",
                () -> {
                    if (++attempts <= FAILURES) {
                        throw new StorageException(failure, "refused");
                    }
                    return attempts;
                },
                pauses::add);
    }

    @Test
    void backsOffWhileTheGroupRefusesIt() {
        assertEquals(FAILURES + 1, startAfter(ErrorCode.UNAVAILABLE));

        assertEquals(FAILURES, pauses.size());
        assertTrue(pauses.getFirst().toMillis() <= 100, pauses::toString);
        assertTrue(pauses.getLast().toMillis() >= 1000, pauses::toString);
    }

    @Test
    void doesNotRetryOtherFailures() {
        assertThrows(StorageException.class, () -> startAfter(ErrorCode.IN_USE));

        assertEquals(1, attempts);
    }
}
