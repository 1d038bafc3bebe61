package io.ashlar.metadata.raft.protocol;

import java.time.Instant;

/**
 * Encodes a generation number, which marks a forced restart of the metadata group, in the upper
 * bits of a Raft term. Ordinary elections increment only the lower 20 bits. The group starts a
 * higher generation when an operator restarts it from one surviving peer or from imported tables.
 * Storage servers can therefore tell such a deliberate loss of log entries from an accidental
 * rollback.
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

    /**
     * Returns the first term for a group that does not know its predecessor's terms. The generation
     * is the time in seconds, which exceeds every earlier generation.
     */
    public static long termAt(Instant time) {
        return time.getEpochSecond() << ELECTION_BITS;
    }
}
