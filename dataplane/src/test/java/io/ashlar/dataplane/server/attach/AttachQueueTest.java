package io.ashlar.dataplane.server.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AttachQueueTest implements Reply<String> {
    private final BlockingQueue<Map.Entry<String, Reply<String>>> begun =
            new LinkedBlockingQueue<>();
    private final List<String> results = new ArrayList<>();

    private void add(Duration turn, String... clients) {
        AttachQueue queue = new AttachQueue(1, turn);
        for (String client : clients) {
            queue.add(1, this, reply -> begun.add(Map.entry(client, reply)));
        }
    }

    @Test
    void clientsAttachInTheOrderInWhichTheyCame() throws InterruptedException {
        add(Duration.ofHours(1), "c", "a", "b");
        assertEquals(1, begun.size());
        begun.take().getValue().failed(ErrorCode.HELD, "refused");
        for (int i = 0; i < 2; i++) {
            var next = begun.take();
            next.getValue().done(next.getKey());
        }
        assertEquals(List.of("refused", "a", "b"), results);
    }

    @Test
    void fewerLargeVolumesAreTakenOverAtOnce() {
        AttachQueue queue = new AttachQueue(10, Duration.ofHours(1));
        for (int i = 0; i < 10; i++) {
            queue.add(5, this, reply -> begun.add(Map.entry("large", reply)));
        }
        assertEquals(2, begun.size());
    }

    @Test
    void aVolumeThatIsNotServedKeepsNoOtherOut() throws InterruptedException {
        add(Duration.ofMillis(1), "stuck", "next");
        String first = begun.take().getKey();
        assertEquals(Set.of("stuck", "next"), Set.of(first, begun.take().getKey()));
    }

    /** Waiting one turn for each would exceed the test's timeout. */
    @Test
    void thousandsOfStuckAttachmentsDoNotBlockTheQueue() throws InterruptedException {
        String[] clients =
                IntStream.range(0, 5000).mapToObj(Integer::toString).toArray(String[]::new);
        add(Duration.ofMillis(20), clients);
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < clients.length; i++) {
            seen.add(begun.take().getKey());
        }
        assertEquals(Set.of(clients), seen);
    }

    @Override
    public void done(String result) {
        results.add(result);
    }

    @Override
    public void failed(ErrorCode code, String message) {
        results.add(message);
    }
}
