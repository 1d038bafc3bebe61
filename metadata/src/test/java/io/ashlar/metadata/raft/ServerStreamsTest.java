package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ServerStreamsTest {
    private static final long AWAKE = Calm.BEFORE_REST.toNanos();

    private final ServerRow row = catalog(1).tables().servers().rows().getFirst();
    private final Holder process = new Holder(row.id(), row.nonce());
    private int ended;
    private final AtomicInteger woken = new AtomicInteger();
    private final Runnable wake = woken::incrementAndGet;
    private final ServerStreams streams =
            new ServerStreams(Duration.ofSeconds(1), () -> ended++, 0);

    @Test
    void aRestIsAPartOfTheTerm() {
        assertEquals(Duration.ofMillis(400), streams.opened(process, wake));
        assertEquals(
                Duration.ofMillis(800),
                new ServerStreams(Duration.ofHours(1), wake, 0).opened(process, wake));
    }

    @Test
    void serversAreWokenAgainBeforeTheyCanRestAndNoSooner() {
        streams.opened(process, wake);
        streams.wake(AWAKE);
        streams.wake(AWAKE + AWAKE / 2 - 1);
        assertEquals(1, woken.get());
        streams.wake(AWAKE + AWAKE / 2);
        assertEquals(2, woken.get());
    }

    @Test
    void noMoreServersRestThanCanBeAnsweredAtOnce() {
        for (int nonce = 0; nonce < ServerStreams.MOST_RESTING; nonce++) {
            assertTrue(streams.opened(new Holder(server(2), nonce), wake).isPositive());
        }
        assertEquals(Duration.ZERO, streams.opened(process, wake));
        assertTrue(streams.has(row));

        streams.wake(AWAKE);
        assertEquals(ServerStreams.MOST_RESTING, woken.get());
    }

    @Test
    void onlyTheLatestStreamOfTheSameProcessCounts() {
        Runnable earlier = () -> {};
        streams.opened(new Holder(row.id(), row.nonce() + 1), earlier);
        assertFalse(streams.has(row));

        streams.opened(process, earlier);
        streams.opened(process, wake);
        streams.closed(process, earlier);
        assertTrue(streams.has(row));
        assertEquals(0, ended);

        streams.closed(process, wake);
        assertFalse(streams.has(row));
        assertEquals(1, ended);
    }
}
