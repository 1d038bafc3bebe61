package io.ashlar.metadata.codec;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;

/** A read-only request from a client to a metadata peer. */
public sealed interface Ask {

    /** A query. */
    record Of(Query query) implements Ask {}

    /**
     * Asks for the answer to a command that would change nothing. The leader does not log such a
     * command, so the client obtains its answer with this linearizable read.
     */
    record Decide(Command command) implements Ask {}

    /** A request with which a client finds the leader, because no other peer answers it. */
    record Locate() implements Ask {}
}
