package io.ashlar.metadata.model.replication;

import io.ashlar.common.config.Period;
import java.util.Optional;

/**
 * How a cluster replicates a group while it is the replica.
 *
 * @param keep the number of points that it retains
 */
public record ReplicationSettings(Period every, int keep) {
    public static final int MIN_SECONDS = 5;
    public static final int MAX_SECONDS = 7 * 86_400;
    public static final int MAX_KEEP = 100;
    public static final ReplicationSettings DEFAULT = new ReplicationSettings(new Period(30), 10);

    /** Checks the bounds. */
    public ReplicationSettings {
        if (every.seconds() < MIN_SECONDS
                || every.seconds() > MAX_SECONDS
                || keep < 1
                || keep > MAX_KEEP) {
            throw new IllegalArgumentException(
                    "the period must be 5s to 1w, and 1 to %s points can be kept: %s, %s"
                            .formatted(MAX_KEEP, every, keep));
        }
    }

    /** Returns a copy with the settings that are given. */
    public ReplicationSettings with(Optional<Period> period, Optional<Integer> points) {
        return new ReplicationSettings(period.orElse(every), points.orElse(keep));
    }
}
