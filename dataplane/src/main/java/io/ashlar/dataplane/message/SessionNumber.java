package io.ashlar.dataplane.message;

import io.ashlar.metadata.model.Holder;
import java.util.Optional;

/**
 * Numbers a coordinator's sessions with a mirror. The lower 32 bits are a counter, and the upper
 * bits identify the lease holder.
 *
 * <p>Normally the epoch alone identifies the lease holder. The exception is disaster recovery, in
 * which an operator forces one surviving member of the metadata group to continue alone. That
 * member may not know of the latest leases, and may grant an epoch to a second server while the
 * first is still using it. The upper bits let a mirror tell the two servers apart, until the mirror
 * restarts.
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
