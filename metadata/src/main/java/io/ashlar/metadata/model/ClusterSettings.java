package io.ashlar.metadata.model;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The cluster-wide settings that an operator can change.
 *
 * @param copyBytesPerSecond the limit on resync traffic of all servers together; 0 leaves only each
 *     server's own limit
 * @param repairAfter how long a server or device may be down before its mirrors are rebuilt
 *     elsewhere
 */
public record ClusterSettings(long copyBytesPerSecond, Duration repairAfter) {

    /** The settings of a new cluster. */
    public static final ClusterSettings DEFAULT = new ClusterSettings(0, Duration.ofMinutes(10));

    /**
     * The lowest permitted limit on resync traffic, in bytes per second. A slower resync would not
     * finish.
     */
    public static final long LEAST_COPY_RATE = 1 << 20;

    /**
     * Returns how long a server or device may be down before an extent with one copy left gets a
     * new mirror.
     */
    public Duration urgentRepairAfter() {
        return Collections.min(List.of(repairAfter, Duration.ofMinutes(1)));
    }

    /** Checks the bounds. */
    public ClusterSettings {
        if (copyBytesPerSecond != 0 && copyBytesPerSecond < LEAST_COPY_RATE) {
            throw new IllegalArgumentException(
                    "the copy budget must be 0 (none) or at least 1MiB a second: "
                            + copyBytesPerSecond);
        }
        if (repairAfter.isNegative() || repairAfter.isZero()) {
            throw new IllegalArgumentException(
                    "the repair delay must be positive, not " + repairAfter);
        }
    }
}
