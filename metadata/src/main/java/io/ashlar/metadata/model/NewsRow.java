package io.ashlar.metadata.model;

/**
 * A cluster event, as {@code ashlar events} shows it, stored as a row of the table "news". It holds
 * fields instead of a formatted message, because metadata peers of different versions must write
 * identical rows. {@code NewsKind} lists the fields that each kind of event uses; the others are
 * empty or 0.
 *
 * @param number the key; events are numbered consecutively
 * @param atMillis the leader's clock when the event occurred, in ms since 1970
 * @param actor who caused it, as in the audit log; empty if the cluster has only observed it
 */
public record NewsRow(
        long number,
        long atMillis,
        NewsKind kind,
        String volume,
        String server,
        String other,
        long count,
        String text,
        String actor) {

    /** Begins the last part of a text, if that names who has taken the space of a device. */
    public static final String SPACE_USERS = " (space taken by ";

    /**
     * Returns the size that counts towards the table's limit. The formula must be the same in every
     * version.
     */
    public long bytes() {
        return 64L + volume.length() + server.length() + other.length() + text.length();
    }

    /** Returns the text without the names of those who have taken the space of a device. */
    public String textWithoutSpaceUsers() {
        int users = text.indexOf(SPACE_USERS);
        return users < 0 ? text : text.substring(0, users);
    }

    /** Creates an event without an actor. */
    public NewsRow(
            long number,
            long atMillis,
            NewsKind kind,
            String volume,
            String server,
            String other,
            long count,
            String text) {
        this(number, atMillis, kind, volume, server, other, count, text, "");
    }
}
