package io.ashlar.ops.cluster;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.testing.FaultyClient;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AnswersTest {

    private static final Answer NOT_READY =
            new Answer.Rejected(ErrorCode.UNAVAILABLE, "no reports");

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

    private static Answer submit(Answer... answers) {
        Iterator<Answer> script = List.of(answers).iterator();
        FaultyClient group = new FaultyClient();
        group.on(Command.class).answer(_ -> script.next());
        return Answers.submitWhenReady(
                group, new Command.DrainServer(new ServerId("s"), true), Answer.Done.class);
    }

    @Test
    void repeatsACommandUntilTheLeaderIsReady() {
        assertEquals(new Answer.Done(), submit(NOT_READY, NOT_READY, new Answer.Done()));
    }

    @Test
    void doesNotRepeatACommandAfterAnotherRejection() {
        Answer refusal = new Answer.Rejected(ErrorCode.CONFLICT, "the last path");
        assertFails(ErrorCode.CONFLICT, () -> submit(NOT_READY, refusal, new Answer.Done()));
    }
}
