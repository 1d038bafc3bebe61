package io.ashlar.dataplane.message;

import java.time.Duration;

/**
 * The protocol's timeouts, in nanoseconds of a monotonic clock (protocol.md, "Timeouts").
 * Durability depends on none of them. The guarantee that reads return current data depends on
 * {@code term} and on the assumed bound on clock drift.
 *
 * @param term the duration of a read lease, called T in formulas
 * @param stallLimit how long a heartbeat ({@code Ask}) may stay unanswered before reads avoid the
 *     mirror; less than T/2
 * @param linkGrace how long to wait, after the link to a server has broken, before the server
 *     counts as dead if it refuses new connections
 * @param slowLimit how long a mirror that still answers heartbeats may leave a write or flush
 *     unanswered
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

    /** Returns the renewal interval of a read lease: a quarter of its term. */
    public long askEvery() {
        return term / 4;
    }

    /**
     * Returns how long a server may send nothing before it counts as frozen or partitioned: 1.25
     * read lease terms.
     */
    public long silenceLimit() {
        return term + term / 4;
    }

    /**
     * Returns the interval at which an idle volume polls the mirrors of one extent: four read lease
     * terms.
     */
    public long probeEvery() {
        return 4 * term;
    }

    /**
     * Returns how long a mirror honours a read lease of term {@code granted}: the term plus 1% for
     * clock drift.
     */
    public static long kept(long granted) {
        return granted + granted / DRIFT;
    }

    /**
     * Returns how long a coordinator relies on a read lease after requesting it: the term minus 2%
     * for clock drift.
     */
    public long reliedOn() {
        return term - 2 * (term / DRIFT);
    }
}
