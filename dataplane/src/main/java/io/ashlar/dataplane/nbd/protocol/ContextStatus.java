package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.dataplane.volume.Allocation;
import java.util.List;

/**
 * The block status of a range in one metadata context.
 *
 * @param id the context's id in the session
 * @param context the context's name
 * @param runs consecutive runs that begin at the start of the range, but may not reach its end
 */
public record ContextStatus(int id, String context, List<Allocation> runs) {

    /** NBD_STATE_* of {@code base:allocation}. */
    private static final int HOLE = 1;

    private static final int ZERO = 2;

    /**
     * The flag of a changed run, which is the same bit as in {@code qemu:dirty-bitmap:}. It is
     * combined with {@link #ZERO} for a run that now reads as zeros.
     */
    private static final int CHANGED = 1;

    public int flags(Allocation run) {
        boolean allocation = context.equals(ContextRequest.ALLOCATION);
        return switch (run.kind()) {
            case DATA -> allocation ? 0 : CHANGED;
            case ZERO -> allocation ? ZERO : CHANGED | ZERO;
            case HOLE -> allocation ? HOLE | ZERO : 0;
        };
    }
}
