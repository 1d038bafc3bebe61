package io.ashlar.metadata.model;

import java.time.Duration;

/**
 * The rate limits for all clients of a volume together.
 *
 * @param iops reads, writes, trims and zeroing requests per second; 0 for no limit
 * @param bytesPerSecond bytes read and written per second; 0 for no limit
 * @param burst the size of the token bucket: the volume may save up this much time's worth of
 *     unused allowance, and spend it at once
 */
public record VolumeLimits(long iops, long bytesPerSecond, Duration burst) {

    /**
     * The lowest IOPS limit. Below it, a full client queue would take longer than the kernel's I/O
     * timeout.
     */
    public static final long LEAST_IOPS = 100;

    /**
     * The lowest bandwidth limit, 8 MiB/s. Below it, a full client queue would take longer than the
     * kernel's I/O timeout.
     */
    public static final long LEAST_BYTES = 8 << 20;

    /**
     * The highest limit. It is more than any device can deliver, and keeps time calculations from
     * overflowing a long.
     */
    public static final long MOST = 1L << 40;

    /** The longest burst. */
    public static final Duration LONGEST_BURST = Duration.ofHours(1);

    /** No limits. */
    public static final VolumeLimits NONE = new VolumeLimits(0, 0, Duration.ZERO);

    /** Checks the bounds. */
    public VolumeLimits {
        check(iops, LEAST_IOPS, "requests");
        check(bytesPerSecond, LEAST_BYTES, "bytes");
        if (burst.isNegative() || burst.compareTo(LONGEST_BURST) > 0) {
            throw new IllegalArgumentException("a burst may last at most an hour");
        }
    }

    private static void check(long limit, long least, String of) {
        if (limit != 0 && (limit < least || limit > MOST)) {
            throw new IllegalArgumentException(
                    "a limit of %s %s a second is out of range: use at least %s, or 0 for no limit"
                            .formatted(limit, of, least));
        }
    }

    /** Whether any limit is set. */
    public boolean any() {
        return iops > 0 || bytesPerSecond > 0;
    }
}
