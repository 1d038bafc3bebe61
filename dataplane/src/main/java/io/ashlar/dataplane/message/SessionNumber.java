package io.ashlar.dataplane.message;

import io.ashlar.metadata.model.Holder;
import java.util.Optional;

/**
 * Numbers a coordinator's sessions with a mirror. The lower 32 bits count up, and the upper bits
 * identify the lease holder.
 *
 * <p>Two lease holders get the same epoch only if the metadata group has lost its last grants: a
 * surviving metadata peer that an operator forced to continue alone may grant them again while the
 * first holder still runs. The upper bits let a mirror tell the two apart, until it restarts.
 */
public final class SessionNumber {

    private static final int HOLDER_SHIFT = 32;
    private static final long HOLDER_MASK = 0x7fffffff;

    private SessionNumber() {}

    /** Returns the number that precedes a lease holder's first session number. */
    public static long before(Optional<Holder> holder) {
        long nonce = holder.map(Holder::nonce).orElse(0L);
        return ((nonce ^ nonce >>> HOLDER_SHIFT) & HOLDER_MASK) << HOLDER_SHIFT;
    }

    /** Whether two sessions of one epoch belong to the same lease holder. */
    public static boolean sameHolder(long one, long other) {
        return one >>> HOLDER_SHIFT == other >>> HOLDER_SHIFT;
    }
}
