package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.api.Answer;
import java.util.Optional;
import java.util.function.Consumer;

/** The result of applying an event from the Raft log to the tables. */
public sealed interface Outcome {
    Outcome DONE = new Applied(new Answer.Done());

    /**
     * Changes the row that an event needs. Without that row, the event is stale for this reason.
     */
    static <R> Outcome change(Optional<R> row, String otherwise, Consumer<R> write) {
        row.ifPresent(write);
        return row.isPresent() ? DONE : new Stale(otherwise);
    }

    /**
     * The preconditions held, and the rows are written. For a batch of in-sync set changes, the
     * answer says which of the individual changes succeeded.
     */
    record Applied(Answer answer) implements Outcome {}

    /**
     * A precondition no longer held, and nothing was written. The command must be planned again.
     *
     * @param reason a description for diagnostics
     */
    record Stale(String reason) implements Outcome {}
}
