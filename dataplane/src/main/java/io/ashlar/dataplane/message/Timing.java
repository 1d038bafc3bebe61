package io.ashlar.dataplane.message;

import java.time.Duration;

/**
 * The protocol's times (protocol.md, "Times"), all in nanoseconds of a monotonic clock. None
 * matters for durability; {@code term} and the assumed drift matter for the freshness of reads.
 *
 * @param term T: how long a promise lasts
 * @param stallLimit how long an {@code Ask} may stay unanswered before reads avoid the mirror;
 *     below T/2
 * @param linkGrace how long a link may be down before a mirror whose server refuses connections
 *     counts as gone
 * @param slowLimit how long a write or flush may stay unanswered by a mirror that answers {@code
 *     Ask}
 * @param idleAfter how long after its last request an extent renews its promises
 */
public record Timing(long term, long stallLimit, long linkGrace, long slowLimit, long idleAfter) {

    /** The bound on the drift of two clocks' rates: rho = 1 / DRIFT. */
    private static final long DRIFT = 100;

    /** Nanoseconds that clients which held unflushed writes are given to come back after a loss. */
    public static final long LOSS_GRACE = Duration.ofSeconds(60).toNanos();

    /** What a cluster runs with unless told otherwise. */
    public static final Timing DEFAULT =
            of(
                    Duration.ofMillis(1000),
                    Duration.ofMillis(450),
                    Duration.ofMillis(150),
                    Duration.ofSeconds(5));

    /** From durations; an extent is idle after two terms. */
    public static Timing of(
            Duration term, Duration stallLimit, Duration linkGrace, Duration slowLimit) {
        return new Timing(
                term.toNanos(),
                stallLimit.toNanos(),
                linkGrace.toNanos(),
                slowLimit.toNanos(),
                2 * term.toNanos());
    }

    /** How often a coordinator renews a promise: T/4. */
    public long askEvery() {
        return term / 4;
    }

    /** How long a server may send nothing at all before it counts as frozen or cut off: 1.25 T. */
    public long silenceLimit() {
        return term + term / 4;
    }

    /** How often an idle volume asks the mirrors of one extent whether they are still its own. */
    public long probeEvery() {
        return 4 * term;
    }

    /** How long a mirror keeps a promise of {@code granted}: T(1 + rho). */
    public static long kept(long granted) {
        return granted + granted / DRIFT;
    }

    /** How long a coordinator relies on a promise, from when it asked: T(1 - 2 rho). */
    public long reliedOn() {
        return term - 2 * (term / DRIFT);
    }
}
