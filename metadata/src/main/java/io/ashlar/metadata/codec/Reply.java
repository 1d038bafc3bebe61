package io.ashlar.metadata.codec;

import io.ashlar.metadata.api.Answer;

/** A metadata peer's reply to a client. */
public sealed interface Reply {

    /** The final answer. */
    record Answered(Answer answer) implements Reply {}

    /**
     * The tables changed between planning and applying. The client must submit the command again.
     */
    record Stale() implements Reply {}

    /** This peer is not the leader. The client must locate the leader and ask it. */
    record Elsewhere() implements Reply {}

    /**
     * The command changes nothing. The client must send {@link Ask.Decide} for a linearizable
     * answer.
     */
    record Unchanged() implements Reply {}
}
