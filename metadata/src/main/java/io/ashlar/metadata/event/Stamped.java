package io.ashlar.metadata.event;

import io.ashlar.metadata.model.Feature;

/**
 * An event with the additional fields that the log stores.
 *
 * @param atMillis the leader's clock when it proposed the event, in ms since 1970. It is stored so
 *     that applying the event needs no clock, and is 0 until all metadata peers support timestamps
 * @param renumbered whether new objects get the next free ids at the time when the event is
 *     applied; if false, the event is applied only if no ids were allocated since the leader built
 *     it
 */
public record Stamped(Event event, long atMillis, boolean renumbered) {

    // These constants are released. New code uses Feature.

    /** The feature level that introduced timestamps. */
    public static final int TIMED = 3;

    /** The feature level that introduced renumbered events. */
    public static final int RENUMBERED = 5;

    /** The feature level that introduced log entries with several events. */
    public static final int BATCHED = 6;

    /** Returns the feature level that a metadata peer needs to apply this event. */
    public int level() {
        return Math.max(
                event.level(),
                renumbered
                        ? Feature.RENUMBERING.peerLevel()
                        : atMillis > 0 ? Feature.TIMESTAMPS.peerLevel() : 0);
    }

    /**
     * Prepares an event for the log. An event that allocates ids is marked as renumbered if other
     * such events are in flight. It is also marked if its feature level is above 1. The mark then
     * halts an earlier version, which might otherwise recognize the kind of event but not all its
     * fields, and apply it partially.
     *
     * @param late whether other events that allocate ids are in flight
     * @param known whether all metadata peers support renumbered events; if not, no event is marked
     */
    public static Stamped proposed(Event event, long atMillis, boolean late, boolean known) {
        boolean says =
                event.level() > Feature.ORIGINAL.peerLevel() && event.numberedFrom().isPresent();
        return new Stamped(event, atMillis, known && (late || says));
    }

    /** Creates an event that is not renumbered. */
    public Stamped(Event event, long atMillis) {
        this(event, atMillis, false);
    }
}
