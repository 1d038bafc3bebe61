package io.ashlar.ops.console;

/**
 * A response that was computed from many table rows.
 *
 * @param rows the number of rows read, which determines how long the response is cached
 */
record Scanned(Content content, long rows) {

    /** The cost of looking up one volume, as a number of rows of a list. */
    static final int ROWS_PER_LOOKUP = 200;

    static Scanned json(Object value, long rows) {
        return new Scanned(Content.json(value), rows);
    }
}
