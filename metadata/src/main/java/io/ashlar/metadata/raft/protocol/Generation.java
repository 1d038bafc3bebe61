package io.ashlar.metadata.raft.protocol;

import java.time.Instant;

/**
 * The upper bits of a Raft term. Elections count in the lower 20 bits. An override or an import,
 * with which an operator restarts the group from other tables, begins a higher generation. Servers
 * can therefore tell a deliberate restart from a rollback.
 */
public final class Generation {

    private static final int ELECTION_BITS = 20;

    private Generation() {}

    public static long of(long term) {
        return term >> ELECTION_BITS;
    }

    /** Returns the first term of the next generation. */
    public static long termAfter(long term) {
        return (of(term) + 1) << ELECTION_BITS;
    }

    /** Returns the first term for a group that does not know its predecessor's terms. */
    public static long termAt(Instant time) {
        return time.getEpochSecond() << ELECTION_BITS;
    }
}
