package io.ashlar.ops.api;

import io.ashlar.common.metrics.Meaning;

/** The current values of the status metrics of an API instance. */
record ApiReading(
        @Meaning("Open connections.") int connections,
        @Meaning("Authenticated requests in flight, including event streams.") int inFlight,
        @Meaning("Jobs that run on this instance, or wait for their turn.") int jobs) {}
