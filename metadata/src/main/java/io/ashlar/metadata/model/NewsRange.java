package io.ashlar.metadata.model;

/**
 * The range of cluster events that are currently stored in the table "news".
 *
 * @param first the number of the oldest event; equal to {@code next} if the table is empty
 * @param next the number of the next event to be written
 * @param bytes the sum of {@link NewsRow#bytes()} over all rows
 */
public record NewsRange(long first, long next, long bytes) {

    /** The range of an empty table. */
    public static final NewsRange EMPTY = new NewsRange(1, 1, 0);
}
