package io.ashlar.dataplane.store.log.state;

/**
 * Answers the two queries about all segments that precede each step of the cleaner, normally
 * without scanning them: a device of 15 TB has 223,000 segments. The answers are exact. A scan is
 * needed only after a segment was opened or freed, or when the least utilized segment is no longer
 * cleanable.
 */
final class SegmentSummary {

    private static final long INVALID = -1;

    /** The segments' state. Segments of a generation below {@code now} are closed. */
    interface Table {

        boolean isEmptied(int segment, long now);

        /** Returns the utilization, or infinity if the segment cannot be cleaned. */
        double cleanableUtilization(int segment, long now);
    }

    private final Table table;
    private final int count;

    /** The generation for which the other fields are valid. */
    private long now = INVALID;

    private int emptied;

    /** A lower bound for the utilization of all cleanable segments. */
    private double lowest;

    /** The segment that had the utilization {@link #lowest}. */
    private int lowestSegment;

    SegmentSummary(Table table, int count) {
        this.table = table;
        this.count = count;
    }

    /** Makes the next query scan all segments. */
    void invalidate() {
        now = INVALID;
    }

    /** Call this before a segment's state changes, and {@link #add} afterwards. */
    void remove(int segment) {
        emptied -= table.isEmptied(segment, now) ? 1 : 0;
    }

    void add(int segment) {
        emptied += table.isEmptied(segment, now) ? 1 : 0;
        double utilization = table.cleanableUtilization(segment, now);
        if (utilization < lowest) {
            lowest = utilization;
            lowestSegment = segment;
        }
    }

    int emptied(long generation) {
        if (generation != now) {
            scan(generation);
        }
        return emptied;
    }

    boolean anyCleanable(long generation, double full) {
        if (generation != now
                || (lowest <= full && table.cleanableUtilization(lowestSegment, now) > full)) {
            scan(generation);
        }
        return lowest <= full;
    }

    private void scan(long generation) {
        now = generation;
        emptied = 0;
        lowest = Double.POSITIVE_INFINITY;
        for (int i = 0; i < count; i++) {
            add(i);
        }
    }
}
