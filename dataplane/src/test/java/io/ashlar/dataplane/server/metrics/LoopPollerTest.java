package io.ashlar.dataplane.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LoopPollerTest {
    private final CompletableFuture<Integer> hung = new CompletableFuture<>();
    private int questions;
    private final LoopPoller<Integer> survey =
            new LoopPoller<>(
                    () -> List.of(CompletableFuture.completedFuture(++questions), hung),
                    Duration.ofMillis(1));

    @Test
    void aHungLoopIsQueriedOnceAndDoesNotBlockTheCaller() {
        assertEquals(Optional.empty(), survey.read());
        assertEquals(Optional.empty(), survey.read());

        hung.complete(0);

        assertEquals(Optional.of(List.of(1, 0)), survey.read());
        assertEquals(Optional.of(List.of(2, 0)), survey.read());
    }
}
