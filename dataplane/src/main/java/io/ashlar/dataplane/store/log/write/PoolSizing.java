package io.ashlar.dataplane.store.log.write;

/**
 * Sizes a device's pools of free segments, and its limit on live data. The pools must last for some
 * checkpoints, and beyond that do not help the cleaner. A large device therefore has relatively
 * smaller pools, and stores data in the space that this saves.
 *
 * @param fullSegments the number of segments up to which the pools grow in proportion to the device
 */
record PoolSizing(long fullSegments) {
    /** A pool of 1/64 then holds the writes between eight checkpoints. */
    private static final int FULL_CHECKPOINTS = 512;

    /** Pools shrink at most by this factor, because checkpoints grow with the device. */
    private static final int MAX_REDUCTION = 8;

    static PoolSizing of(int segmentBytes, long checkpointBytes) {
        return new PoolSizing(
                Math.min(Math.ceilDiv(checkpointBytes, segmentBytes), Integer.MAX_VALUE)
                        * FULL_CHECKPOINTS);
    }

    /** Returns the size of a pool that takes {@code 1 / divisor} of a small device. */
    int pool(int segments, int divisor) {
        return Math.max(1, basis(segments) / divisor);
    }

    /**
     * Returns the part of {@code bytes} that live data may fill: 13/16, and up to 55/64 with
     * reduced pools.
     */
    long liveLimit(int segments, long bytes) {
        return bytes / 16 * 13 + (long) (bytes * extraFill(segments));
    }

    /** Returns by how much that share exceeds 13/16. */
    double extraFill(int segments) {
        double saved =
                (double) (segments - basis(segments))
                        / Math.max(1, segments - segments / MAX_REDUCTION);
        return saved * 3 / 64;
    }

    private int basis(int segments) {
        return Math.clamp(fullSegments, segments / MAX_REDUCTION, segments);
    }
}
