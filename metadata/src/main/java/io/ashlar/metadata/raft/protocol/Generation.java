package io.ashlar.metadata.raft.protocol;

import java.time.Instant;

/**
 * The upper bits of a Raft term. Elections count in the lower 20; an operator who has the group go
 * on from other tables, by an override or an import, begins a higher generation. That tells a
 * deliberate restart from a rollback.
 */
public final class Generation {

    private static final int ELECTION_BITS = 20;

    private Generation() {}

    public static long of(long term) {
        return term >> ELECTION_BITS;
    }

    /** The first term of the generation after that of this term. */
    public static long termAfter(long term) {
        return (of(term) + 1) << ELECTION_BITS;
    }

    /** The first term of a group whose predecessor's terms are unknown. */
    public static long termAt(Instant time) {
        return time.getEpochSecond() << ELECTION_BITS;
    }
}
