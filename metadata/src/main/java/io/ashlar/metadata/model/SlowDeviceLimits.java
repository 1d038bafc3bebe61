package io.ashlar.metadata.model;

import java.time.Duration;

/** The limits for slow devices that the leader, the coordinators and the diagnosis share. */
public final class SlowDeviceLimits {

    /** No device with a lower latency is slow, and no client waits longer for one that is. */
    public static final Duration LATENCY = Duration.ofMillis(50);

    /** A copy with less free space than this does not replace one on a full file system. */
    public static final long MIN_FREE_BYTES = 64 << 20;

    private static final int MIN_COPIES = 2;

    private SlowDeviceLimits() {}

    /** Returns the copies that an extent needs on other devices, to do without a slow one. */
    public static int requiredCopies(VolumePolicy policy) {
        return Math.max(MIN_COPIES, Math.max(policy.minInSync(), policy.minCopies()));
    }

    /**
     * Whether a coordinator does without the mirrors of an extent that are on avoided devices.
     *
     * @param copies the extent's copies on other devices
     * @param flattening whether the volume copies the data of its parent snapshot
     */
    public static boolean allowKeepingOut(
            VolumePolicy policy, ExtentRow extent, int copies, boolean flattening) {
        return copies >= requiredCopies(policy) && extent.retiring().isEmpty() && !flattening;
    }
}
