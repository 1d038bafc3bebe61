package io.ashlar.dataplane.journal;

/**
 * Identifies a change by its place in an extent's write history. Positions are ordered by epoch,
 * and then by sequence number.
 *
 * @param epoch the epoch in which the change was first written, or 0 before the first change
 * @param seq the sequence number assigned by the coordinator, or 0 before the first change
 */
public record Position(long epoch, long seq) implements Comparable<Position> {

    /** The position before the first change. */
    public static final Position START = new Position(0, 0);

    @Override
    public int compareTo(Position other) {
        int byEpoch = Long.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(seq, other.seq);
    }

    @Override
    public String toString() {
        return "(" + epoch + "," + seq + ")";
    }
}
