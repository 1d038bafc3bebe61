package io.ashlar.metadata.catalog;

import io.ashlar.metadata.api.Answer;

/** The result of applying an event. */
public sealed interface Outcome {

    /**
     * The preconditions held, and the rows are written. Changes of in-sync sets have individual
     * results in the answer.
     */
    record Applied(Answer answer) implements Outcome {}

    /**
     * A precondition no longer held, and nothing was written. The command must be planned again.
     *
     * @param reason a description for diagnostics
     */
    record Stale(String reason) implements Outcome {}
}
