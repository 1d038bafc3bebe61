package io.ashlar.dataplane.server.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the limits on queries while the metadata group does not answer. */
@Timeout(60)
class BoundedQueriesTest {

    private static final Query QUERY = new Query.ListPublished("nqn.host");
    private static final Answer ANSWER = new Answer.Published(List.of());

    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final AtomicInteger sent = new AtomicInteger();

    private Answer metadata(Query query) {
        assertEquals(QUERY, query);
        sent.incrementAndGet();
        return answer.join();
    }

    private static Thread ask(BoundedQueries queries) {
        return Thread.startVirtualThread(() -> queries.ask(QUERY));
    }

    private static ErrorCode refusal(BoundedQueries queries) {
        return assertThrows(StorageException.class, () -> queries.ask(QUERY)).code();
    }

    @Test
    void sendsOneQueryQueuesTheNextAndRefusesTheRest() throws InterruptedException {
        BoundedQueries queries = new BoundedQueries(this::metadata, 1, 1, Duration.ofHours(1));
        Thread first = ask(queries);
        Await.until(() -> sent.get() == 1);
        Thread second = ask(queries);
        Await.until(() -> second.getState() == Thread.State.TIMED_WAITING);
        assertEquals(ErrorCode.UNAVAILABLE, refusal(queries));
        assertEquals(1, sent.get());

        answer.complete(ANSWER);
        first.join();
        second.join();
        assertEquals(ANSWER, queries.ask(QUERY));
        assertEquals(3, sent.get());
    }

    @Test
    void aQueryThatTimesOutOrFailsFreesItsPlace() throws InterruptedException {
        BoundedQueries queries = new BoundedQueries(this::metadata, 1, 1, Duration.ZERO);
        Thread first = ask(queries);
        Await.until(() -> sent.get() == 1);
        assertEquals(ErrorCode.UNAVAILABLE, refusal(queries));
        assertEquals(ErrorCode.UNAVAILABLE, refusal(queries));
        answer.complete(ANSWER);
        first.join();

        answer.obtrudeException(new IllegalStateException("the query fails"));
        assertThrows(RuntimeException.class, () -> queries.ask(QUERY));
        answer.obtrudeValue(ANSWER);
        assertEquals(ANSWER, queries.ask(QUERY));
    }
}
