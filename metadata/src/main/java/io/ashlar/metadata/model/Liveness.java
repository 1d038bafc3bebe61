package io.ashlar.metadata.model;

import io.ashlar.common.time.Timeouts;
import java.time.Duration;

/** The heartbeats by which the owner of a rewrite or a hold shows that it still runs. */
public final class Liveness {

    /** The time between two heartbeats. */
    public static final Duration INTERVAL = Duration.ofSeconds(2);

    /**
     * After this time without a heartbeat, the owner counts as gone. No data is deleted because of
     * that alone.
     */
    public static final Duration TIMEOUT = Timeouts.configured("liveness", Duration.ofSeconds(10));

    private Liveness() {}

    /** A heartbeat from the future was stamped by a leader with a different clock. */
    static boolean isRecent(long heartbeatMillis, long nowMillis) {
        return Math.abs(nowMillis - heartbeatMillis) < TIMEOUT.toMillis();
    }
}
