package io.ashlar.metadata.codec;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;

/** A read-only request from a client to a metadata peer. */
public sealed interface Ask {

    /** A query. */
    record Of(Query query) implements Ask {}

    /** Asks for the linearizable answer to a command that the leader found to change nothing. */
    record Decide(Command command) implements Ask {}

    /** Asks for a peer's feature level. Followers answer it too. */
    record Abilities() implements Ask {}

    /** Finds the leader: only the leader answers it. */
    record Locate() implements Ask {}
}
