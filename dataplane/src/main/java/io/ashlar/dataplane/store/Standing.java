package io.ashlar.dataplane.store;

/**
 * The persistent protocol state of a mirror. The state is replaced atomically, and the mirror acts
 * on a new state only after that state is durable.
 *
 * @param accepted the highest epoch that the mirror has accepted; it never decreases
 * @param suspect whether the mirror may have lost unflushed data (protocol.md, guarantee P5)
 * @param maxTermNanos the duration of the longest read lease that the mirror has ever granted
 * @param roster the mirror's copy of the in-sync set
 */
public record Standing(long accepted, boolean suspect, long maxTermNanos, Roster roster) {

    /** The state of a new mirror. */
    public static final Standing NEW = new Standing(0, false, 0, Roster.NONE);
}
