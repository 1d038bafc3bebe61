package io.ashlar.metadata.model;

/**
 * A cluster event, as {@code ashlar events} shows it: a row of the news table. It holds fields
 * instead of a formatted message, because metadata peers of different versions must write identical
 * rows. Fields that its kind does not use are empty or 0.
 *
 * @param number the key; events are numbered consecutively
 * @param atMillis the leader's clock at the time, in ms since 1970
 */
public record NewsRow(
        long number,
        long atMillis,
        NewsKind kind,
        String volume,
        String server,
        String other,
        long count,
        String text) {

    /**
     * Returns the size that counts towards the table's limit. The formula must be the same in every
     * version.
     */
    public long bytes() {
        return 64L + volume.length() + server.length() + other.length() + text.length();
    }
}
