package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.event.Event;

/**
 * The leader's decision on a command: either an immediate answer, or an event to append to the Raft
 * log. The parent package converts it to its public {@code Plan}.
 */
public sealed interface Decision {

    /**
     * The command is answered without changing the tables, because it is a repetition, has no
     * effect, or is rejected.
     */
    record Answered(Answer answer) implements Decision {}

    /** The event must be appended to the log. Applying it yields the answer. */
    record Proposed(Event event) implements Decision {}
}
