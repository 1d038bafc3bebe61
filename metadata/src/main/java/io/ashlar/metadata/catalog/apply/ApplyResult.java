package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.api.Answer;

/**
 * The result of applying an event. The parent package converts it to its public {@code Outcome}.
 */
public sealed interface ApplyResult {

    /** The preconditions held, and the rows are written. */
    record Applied(Answer answer) implements ApplyResult {}

    /** A precondition no longer held, and nothing was written. */
    record Stale(String reason) implements ApplyResult {}
}
