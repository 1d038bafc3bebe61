package io.ashlar.metadata.raft.machine;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Meaning;

/** The leader's metrics for the changes of one event type. */
record ChangeSample(
        @Meaning("How long each change took, from its proposal until it was in the tables.")
                Latency.Counted duration) {}
