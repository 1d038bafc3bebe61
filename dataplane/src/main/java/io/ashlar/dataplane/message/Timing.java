package io.ashlar.dataplane.message;

import java.time.Duration;

/**
 * The protocol's timeouts, in nanoseconds of a monotonic clock (protocol.md, "Timeouts").
 * Durability depends on none of them. The freshness of reads depends on {@code term} and on the
 * assumed clock drift.
 *
 * @param term T, the duration of a read lease
 * @param stallLimit how long an {@code Ask} may stay unanswered before reads avoid the mirror;
 *     below T/2
 * @param linkGrace how long a link may be down before a server that refuses connections counts as
 *     dead
 * @param slowLimit how long a mirror that answers {@code Ask} may leave a write or flush unanswered
 * @param idleAfter how long an extent keeps renewing its read leases after its last request
 */
public record Timing(long term, long stallLimit, long linkGrace, long slowLimit, long idleAfter) {

    /** The assumed bound on the rate error of a clock: rho = 1 / DRIFT. */
    private static final long DRIFT = 100;

    /** How long clients have to reconnect and be told of lost unflushed writes, in nanoseconds. */
    public static final long LOSS_GRACE = Duration.ofSeconds(60).toNanos();

    /** The timeouts that a cluster uses by default. */
    public static final Timing DEFAULT =
            of(
                    Duration.ofMillis(1000),
                    Duration.ofMillis(450),
                    Duration.ofMillis(150),
                    Duration.ofSeconds(5));

    /** Creates timeouts from durations. An extent becomes idle after two terms. */
    public static Timing of(
            Duration term, Duration stallLimit, Duration linkGrace, Duration slowLimit) {
        return new Timing(
                term.toNanos(),
                stallLimit.toNanos(),
                linkGrace.toNanos(),
                slowLimit.toNanos(),
                2 * term.toNanos());
    }

    /** Returns the renewal interval of a read lease: T/4. */
    public long askEvery() {
        return term / 4;
    }

    /**
     * Returns how long a server may send nothing before it counts as frozen or partitioned: 1.25 T.
     */
    public long silenceLimit() {
        return term + term / 4;
    }

    /** Returns the interval at which an idle volume polls the mirrors of one extent: 4 T. */
    public long probeEvery() {
        return 4 * term;
    }

    /** Returns how long a mirror honours a read lease of term {@code granted}: T(1 + rho). */
    public static long kept(long granted) {
        return granted + granted / DRIFT;
    }

    /** Returns how long a coordinator relies on a read lease after requesting it: T(1 - 2 rho). */
    public long reliedOn() {
        return term - 2 * (term / DRIFT);
    }
}
