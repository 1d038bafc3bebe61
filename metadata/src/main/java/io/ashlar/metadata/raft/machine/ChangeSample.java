package io.ashlar.metadata.raft.machine;

import io.ashlar.common.metrics.Latency;
import io.ashlar.common.metrics.Meaning;

/** What a leader shows of the changes of one kind. */
record ChangeSample(
        @Meaning("How long each change took, from its proposal until it was in the tables.")
                Latency.Counted duration) {}
