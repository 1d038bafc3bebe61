package io.ashlar.metadata.store;

/**
 * The last log entry that was applied to the tables.
 *
 * @param term the entry's Raft term
 * @param index the entry's index; -1 before the first entry
 */
public record Applied(long term, long index) {

    /** Nothing is applied. */
    public static final Applied NOTHING = new Applied(-1, -1);
}
