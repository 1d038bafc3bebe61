package io.ashlar.ops.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class LoadGeneratorTest {

    private static final class FakeClient implements BlockClient {
        final List<String> requests = new ArrayList<>();
        final Queue<CompletableFuture<Boolean>> inFlight = new ArrayDeque<>();
        long nanos;

        private CompletableFuture<?> request(String description) {
            CompletableFuture<Boolean> reply = new CompletableFuture<>();
            requests.add(description);
            inFlight.add(reply);
            return reply;
        }

        /** Answers one request per millisecond. */
        void answerAll() {
            while (!inFlight.isEmpty()) {
                nanos += 1_000_000;
                inFlight.remove().complete(true);
            }
        }

        CompletableFuture<LoadGenerator.Result> start(Workload workload, int millis) {
            return new LoadGenerator(this, workload, 3 * 512, () -> nanos)
                    .start(Duration.ofMillis(millis));
        }

        @Override
        public Executor loop() {
            return Runnable::run;
        }

        @Override
        public CompletableFuture<?> read(long offset, byte[] into) {
            return request("read " + offset);
        }

        @Override
        public CompletableFuture<?> write(long offset, byte[] data) {
            return request("write " + offset);
        }

        @Override
        public CompletableFuture<?> flush() {
            return request("flush");
        }
    }

    private final FakeClient client = new FakeClient();

    @Test
    void flushesTakeTimeButAreNotCounted() {
        var result = client.start(new Workload(false, 0, 512, 1, 2), 5);
        client.answerAll();

        assertEquals(
                List.of("write 0", "write 512", "flush", "write 1024", "write 0"), client.requests);
        assertEquals(800, result.join().iops());
    }

    @Test
    void keepsTheDepthAndMeasuresEachRequest() {
        var result = client.start(new Workload(true, 100, 512, 8, 0), 100);
        assertEquals(8, client.inFlight.size());
        client.answerAll();

        assertTrue(client.requests.stream().allMatch(request -> request.startsWith("read")));
        assertEquals(1000, result.join().iops());
        assertEquals(8000, result.join().latencies().microseconds(50), 8000 / 64.0);
        assertEquals(1000, result.join().latencies().microseconds(0.1), 1000 / 64.0);
    }

    @Test
    void oneFailedRequestEndsTheRun() {
        var result = client.start(new Workload(true, 100, 512, 2, 0), 100);
        client.inFlight.remove().completeExceptionally(new IllegalStateException());
        client.answerAll();

        assertTrue(result.isCompletedExceptionally());
        assertEquals(2, client.requests.size());
    }
}
