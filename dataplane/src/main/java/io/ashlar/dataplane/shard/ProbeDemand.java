package io.ashlar.dataplane.shard;

import java.time.Duration;

/**
 * Decides when to open a probe, a second connection that checks whether a remote server is still
 * running (wire.md, "Probes"). A probe is needed when the main link has waited 300 ms for an
 * answer, and stays open for another 10 s after that wait ends. Callers pass in the time, in
 * nanoseconds of a monotonic clock.
 */
final class ProbeDemand {

    /**
     * How long the link may wait for an answer before a probe is needed. A healthy, active link
     * delivers a {@code PONG} every 250 ms.
     */
    private static final long OVERDUE = Duration.ofMillis(300).toNanos();

    /** How long a probe stays open: a server that was late is likely to be late again. */
    private static final long KEPT = Duration.ofSeconds(10).toNanos();

    private boolean awaiting;
    private long awaitingSince;
    private boolean needed;
    private long neededAt;

    boolean awaiting() {
        return awaiting;
    }

    /** Records that a message was sent, or that a connection attempt started. */
    void await(long now) {
        if (!awaiting) {
            awaiting = true;
            awaitingSince = now;
        }
    }

    /** Records that data arrived, or that the connection attempt failed. */
    void answered() {
        awaiting = false;
    }

    /** Returns whether the probe should be open now. */
    boolean needed(long now) {
        if (awaiting && now - awaitingSince > OVERDUE) {
            needed = true;
            neededAt = now;
        } else if (now - neededAt > KEPT) {
            needed = false;
        }
        return needed;
    }
}
