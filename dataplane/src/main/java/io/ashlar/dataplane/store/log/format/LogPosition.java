package io.ashlar.dataplane.store.log.format;

/**
 * A position between two log records.
 *
 * @param generation the generation of the segment that holds the previous record, or 0 at the start
 *     of the log. A segment gets a new, unique generation number each time it is reused
 * @param end the previous record's number plus 1
 * @param number the next record's number, counted from 1; it exceeds {@code end} only where damaged
 *     records were discarded
 */
public record LogPosition(long generation, long end, long number) {

    public static final LogPosition START = new LogPosition(0, 1, 1);

    public static LogPosition after(long generation, long number) {
        return new LogPosition(generation, number, number);
    }

    /** Returns the same position, with the next record numbered at least {@code lowest}. */
    public LogPosition numberedFrom(long lowest) {
        return new LogPosition(generation, end, Math.max(number, lowest));
    }
}
