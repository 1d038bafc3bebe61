package io.ashlar.metadata.model;

/**
 * The levels of free space that cause a warning or limit background work on a device, from the
 * highest to the lowest. The metadata leader and the servers use the same values.
 *
 * @param usableBytes the device's used and free space together
 */
public record SpaceLimits(long usableBytes) {

    /** With less free space, a device refuses the largest piece of a write: 1 MiB and a header. */
    public static final long FULL_BYTES = (1 << 20) + 4096;

    /** The levels do not grow beyond those of a device of this size. */
    private static final long LARGEST_SCALE = 5L << 40;

    /** The least headroom. A copy advances by up to 1 MiB at a time. */
    private static final long MIN_HEADROOM = 2L << 20;

    private static final long MAX_NEARLY_FULL = 16L << 30;

    /** Returns the free space below which {@code ashlar status} warns. */
    public long lowBytes() {
        return usableBytes * 15 / 100;
    }

    /**
     * Returns the free space that must remain after work that is about to start. It exceeds the
     * headroom, because sizes are estimates and clients keep writing.
     */
    public long startBytes() {
        return Math.max(2 * MIN_HEADROOM, Math.min(usableBytes, LARGEST_SCALE) / 10);
    }

    /** Returns the free space that is left to clients: running work stops at this level. */
    public long headroomBytes() {
        return Math.max(MIN_HEADROOM, Math.min(usableBytes, LARGEST_SCALE) / 16);
    }

    /** Returns the free space below which recovery data is deleted, if the operator allows it. */
    public long nearlyFullBytes() {
        return Math.min(MAX_NEARLY_FULL, usableBytes / 32);
    }
}
