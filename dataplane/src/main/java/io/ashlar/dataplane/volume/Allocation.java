package io.ashlar.dataplane.volume;

/**
 * A run of consecutive bytes with the same block status.
 *
 * @param length the run's length in bytes, at least 1
 * @param kind the block status
 */
public record Allocation(long length, Kind kind) {

    /** The block status of a run. */
    public enum Kind {
        /** Holds data. */
        DATA,
        /** Allocated, reads as zeros. */
        ZERO,
        /** Not allocated, reads as zeros. */
        HOLE
    }
}
