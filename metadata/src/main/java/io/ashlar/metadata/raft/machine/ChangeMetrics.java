package io.ashlar.metadata.raft.machine;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.event.Event;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Measures the latency of the changes that this peer proposes as the leader, by event type. Only
 * the thread that applies the log records latencies.
 */
public final class ChangeMetrics {

    private final Map<Class<?>, Latency> kinds = new HashMap<>();
    private Optional<Metrics> shownIn = Optional.empty();

    /** Records that an event was applied {@code nanos} after it was proposed. */
    void took(Event event, long nanos) {
        latency(event.unwrapped().getClass()).took(nanos);
    }

    private synchronized Latency latency(Class<?> kind) {
        Latency known = kinds.get(kind);
        if (known == null) {
            Latency fresh = new Latency();
            kinds.put(kind, fresh);
            shownIn.ifPresent(metrics -> show(metrics, kind, fresh));
            return fresh;
        }
        return known;
    }

    public synchronized void showIn(Metrics metrics) {
        if (shownIn.isEmpty()) {
            shownIn = Optional.of(metrics);
            kinds.forEach((kind, latency) -> show(metrics, kind, latency));
        }
    }

    private static void show(Metrics metrics, Class<?> kind, Latency latency) {
        metrics.show(
                "change",
                kind.getSimpleName(),
                ChangeSample.class,
                () -> new ChangeSample(latency.counted()));
    }
}
