package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.rules.Conflicts;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.TablesView;

/**
 * The leader's decision on a command, based on the current tables: either an immediate answer, or
 * an event to append to the Raft log.
 */
public sealed interface Plan {
    /** The plan of a command that succeeds without a change. */
    Plan DONE = new Answered(new Answer.Done());

    /**
     * The command is answered without changing the tables, because it is a repetition, has no
     * effect, or is rejected.
     */
    record Answered(Answer answer) implements Plan {}

    /** The event must be appended to the log. Applying it yields the answer. */
    record Proposed(Event event) implements Plan {}

    /** Proposes an event, or throws a {@link Refusal} if it conflicts with a rewrite or a hold. */
    static Plan unlessConflict(TablesView tables, LeaderView leader, Event event) {
        Refusal.throwIfPresent(Conflicts.whenPlanned(tables, event, leader.clockMillis()));
        return new Proposed(event);
    }
}
