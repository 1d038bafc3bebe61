package io.ashlar.metadata.event;

/**
 * An event as the log has it.
 *
 * @param atMillis when it was proposed, by the clock of who led then, in ms since 1970: applying it
 *     reads no clock. 0 while the group has peers that do not know of it
 * @param renumbered whether what it makes gets the ids that are next when it is applied; else the
 *     counters must stand as they did when it was planned
 */
public record Stamped(Event event, long atMillis, boolean renumbered) {

    /** The level of the log with which the time came. */
    public static final int TIMED = 3;

    /** The level of the log with which events came that are renumbered. */
    public static final int RENUMBERED = 5;

    /** The level of the log with which entries of several events came. */
    public static final int BATCHED = 6;

    /** With which level of the log it came. */
    public int level() {
        return Math.max(event.level(), renumbered ? RENUMBERED : atMillis > 0 ? TIMED : 0);
    }

    /**
     * An event as a leader writes it. An earlier version knows some kinds, but not all that they
     * say by now: it would apply them in part. At one that is renumbered it halts.
     *
     * @param late whether others that make something are under way
     * @param known whether all peers know of events that are renumbered
     */
    public static Stamped proposed(Event event, long atMillis, boolean late, boolean known) {
        boolean says = event.level() > 1 && event.numberedFrom().isPresent();
        return new Stamped(event, atMillis, known && (late || says));
    }

    /** An event whose ids stand. */
    public Stamped(Event event, long atMillis) {
        this(event, atMillis, false);
    }
}
