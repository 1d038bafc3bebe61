package io.ashlar.metadata.catalog;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.event.Event;

/**
 * The leader's decision on a command, based on the current tables: either an immediate answer, or
 * an event to append to the Raft log.
 */
public sealed interface Plan {

    /**
     * The command is answered without changing the tables, because it is a repetition, has no
     * effect, or is rejected.
     */
    record Answered(Answer answer) implements Plan {}

    /** The event must be appended to the log. Applying it yields the answer. */
    record Proposed(Event event) implements Plan {}
}
