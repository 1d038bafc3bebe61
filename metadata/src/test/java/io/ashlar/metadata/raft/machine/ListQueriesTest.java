package io.ashlar.metadata.raft.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.protocol.exceptions.ReadException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each test begins with a slow list on the only thread. */
@Timeout(60)
class ListQueriesTest {

    private final AtomicLong now = new AtomicLong();
    private final ListQueries lists = new ListQueries(1, now::get);
    private final CompletableFuture<Boolean> slow = new CompletableFuture<>();
    private final AtomicInteger executed = new AtomicInteger();

    @BeforeEach
    void occupyTheThread() {
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        var _ = lists.submit(() -> running.complete(true) && slow.join());
        assertTrue(running.join());
    }

    @AfterEach
    void close() {
        slow.complete(true);
        lists.close();
    }

    private CompletableFuture<Integer> list() {
        return lists.submit(executed::incrementAndGet);
    }

    private static void assertDropped(CompletableFuture<?> answer) {
        assertInstanceOf(
                ReadException.class,
                assertThrows(CompletionException.class, answer::join).getCause());
    }

    @Test
    void aListThatOutwaitedItsCallerIsNotExecuted() {
        CompletableFuture<Integer> old = list();
        now.addAndGet(ClientSettings.REQUEST_TIMEOUT.toNanos() + 1);
        CompletableFuture<Integer> fresh = list();
        slow.complete(true);
        assertDropped(old);
        assertEquals(1, fresh.join());
    }

    @Test
    void theQueueIsBounded() {
        List<CompletableFuture<Integer>> queued =
                Stream.generate(this::list).limit(ListQueries.MAX_QUEUED).toList();
        assertDropped(list());
        slow.complete(true);
        assertEquals(ListQueries.MAX_QUEUED, queued.getLast().join());
    }

    @Test
    void sessionAndTakeoverQueriesAreNotQueued() {
        assertTrue(ListQueries.accepts(new Query.ListVolumes()));
        assertFalse(
                ListQueries.accepts(new Query.Heartbeat(new ServerId("s"), 1, ServerReport.NONE)));
        assertFalse(ListQueries.accepts(new Query.ShowVolume("v")));
        assertFalse(ListQueries.accepts(new Query.ListServers()));
    }
}
