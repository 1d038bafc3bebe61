package io.ashlar.dataplane.shard;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Meaning;

/** The metrics of one event loop. */
public record LoopReading(
        @Meaning("Timer delay of the event loop, sampled 40 times a second under load.")
                Latency.Counted delay,
        @Meaning("How long the event loop's next timer is overdue.") double stalledSeconds) {}
