package io.ashlar.dataplane.store.log.format;

/**
 * A place between two records of the log.
 *
 * @param generation of the segment that holds the record before it; 0 at the very beginning
 * @param end number after the record before it
 * @param number of the record after it, from 1; above {@code end} only where damage was cut off
 */
public record LogPosition(long generation, long end, long number) {

    public static final LogPosition START = new LogPosition(0, 1, 1);

    public static LogPosition after(long generation, long number) {
        return new LogPosition(generation, number, number);
    }

    /** The same place, with numbers going on no lower than {@code lowest}. */
    public LogPosition numberedFrom(long lowest) {
        return new LogPosition(generation, end, Math.max(number, lowest));
    }
}
