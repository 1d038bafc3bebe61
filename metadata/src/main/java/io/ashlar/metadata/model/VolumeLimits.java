package io.ashlar.metadata.model;

import java.time.Duration;

/**
 * How much all clients of a volume together may ask for.
 *
 * @param iops reads, writes, trims and zeroings a second; 0: no limit
 * @param bytesPerSecond that are read and written; 0: no limit
 * @param burst of how long a time what was not asked for may be asked for at once, later
 */
public record VolumeLimits(long iops, long bytesPerSecond, Duration burst) {

    /** With less a client's full queue waits for longer than a kernel waits for a disk. */
    public static final long LEAST_IOPS = 100;

    /** The same, for bytes: 8 MiB. */
    public static final long LEAST_BYTES = 8 << 20;

    /** More than any device gives; keeps sums of times within a long. */
    public static final long MOST = 1L << 40;

    /** The longest burst. */
    public static final Duration LONGEST_BURST = Duration.ofHours(1);

    /** Nobody has to wait. */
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
                    "a limit of %d %s a second is out of range: use at least %d, or 0 for no limit"
                            .formatted(limit, of, least));
        }
    }

    /** Whether anybody may have to wait. */
    public boolean any() {
        return iops > 0 || bytesPerSecond > 0;
    }
}
